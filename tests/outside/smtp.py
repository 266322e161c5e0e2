"""Runs aiosmtpd with a login: `smtp.py DIR PORT`.

PORT requires STARTTLS, and the next port has TLS from the start. DIR has
`certificate.pem`, `key.pem` and `password`, and gets the mail in `mail.jsonl`.
"""

import email
import email.policy
import json
import signal
import ssl
import sys
from pathlib import Path

from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult, Envelope, LoginPassword

FOLDER = Path(sys.argv[1])
PORT = int(sys.argv[2])


class Recorder:
    """Writes each mail as a mail program would show it."""

    async def handle_DATA(self, _server: object, _session: object, envelope: Envelope) -> str:
        mail = email.message_from_bytes(envelope.content, policy=email.policy.default)
        line = {"to": envelope.rcpt_tos, "title": mail["subject"], "message": mail.get_content()}
        with (FOLDER / "mail.jsonl").open("a") as file:
            file.write(json.dumps(line) + "\n")
        return "250 OK"


def authenticate(*arguments: object) -> AuthResult:
    expected = LoginPassword(b"me", (FOLDER / "password").read_bytes())
    return AuthResult(success=arguments[-1] == expected, handled=False)


def main() -> None:
    tls = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    tls.load_cert_chain(FOLDER / "certificate.pem", FOLDER / "key.pem")
    shared = {"hostname": "127.0.0.1", "authenticator": authenticate, "auth_required": True}

    Controller(Recorder(), port=PORT + 1, ssl_context=tls, auth_require_tls=False, **shared).start()
    Controller(Recorder(), port=PORT, tls_context=tls, require_starttls=True, **shared).start()
    signal.pause()


main()
