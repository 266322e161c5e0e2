//! Sends mail to `smtp[s]://[USER@]HOST[:PORT]/TO[,TO…][?from=ADDRESS&tls=false]`.

use lettre::{
    AsyncSmtpTransport, AsyncTransport, Message, Tokio1Executor,
    message::{Mailbox, header::ContentType},
    transport::smtp::{
        self,
        authentication::Credentials,
        client::{Certificate, CertificateStore, Tls, TlsParameters},
    },
};
use percent_encoding::percent_decode_str;
use serde::Deserialize;
use uuid::Uuid;
use vs_client::outbound::http::find_reachable_addr;
use vs_core::error::{ErrorCode, Failure};

use crate::sinks::address::{Pieces, check_is_plain, host_and_port, invalid};

const RECIPIENTS_MAX: usize = 10;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Security {
    Plain,
    StartTls,
    ImplicitTls,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct MailOptions {
    from: Option<String>,
    tls: Option<bool>,
}

pub(crate) struct Mailer {
    host: String,
    port: u16,
    security: Security,
    authorities_pem: String,
    credentials: Option<Credentials>,
    from: lettre::Address,
    to: Vec<lettre::Address>,
}

impl Mailer {
    pub(super) fn new(
        url: &str,
        password: Option<String>,
        authorities_pem: &str,
    ) -> Result<Self, Failure> {
        check_is_plain(url)?;
        let (scheme, rest) = url.split_once("://").unwrap_or_default();
        let pieces = Pieces::split(rest).map_err(|_| {
            invalid("use USER@HOST, and pass the password with `--secret-file FILE`")
        })?;
        let options: MailOptions =
            serde_urlencoded::from_str(&pieces.query.replace('+', "%2B")).map_err(invalid)?;

        let (security, default_port) = match (scheme, options.tls) {
            ("smtps", Some(false)) => return Err(invalid("smtps always uses TLS")),
            ("smtps", _) => (Security::ImplicitTls, 465),
            (_, Some(false)) => (Security::Plain, 25),
            _ => (Security::StartTls, 587),
        };
        let (host, port) = host_and_port(pieces.hosts, default_port)?;

        let recipients = percent_decode_str(pieces.path).decode_utf8_lossy();
        let to: Vec<_> = recipients.split(',').map(mail_address).collect::<Result<_, _>>()?;
        if to.len() > RECIPIENTS_MAX {
            return Err(invalid(format!("it has more than {RECIPIENTS_MAX} recipients")));
        }
        let login_address = pieces.user.as_ref().and_then(|user| user.parse().ok());
        let from = options.from.as_deref().map(mail_address).transpose()?;

        Ok(Self {
            host: host.trim_matches(['[', ']']).to_owned(),
            port,
            security,
            authorities_pem: authorities_pem.to_owned(),
            credentials: credentials(pieces.user, password, security)?,
            from: from.or(login_address).unwrap_or_else(|| to[0].clone()),
            to,
        })
    }

    pub(super) async fn send(&self, subject: &str, body: String) -> Result<(), Failure> {
        let mut mail = Message::builder()
            .from(Mailbox::new(Some("V-Stack".to_owned()), self.from.clone()))
            .message_id(Some(format!("<{}@{}>", Uuid::new_v4(), self.from.domain())))
            // A mail program would decode a title that looks like an encoded word.
            .subject(subject.replace("=?", "= ?"))
            .header(ContentType::TEXT_PLAIN);
        for recipient in &self.to {
            mail = mail.to(recipient.clone().into());
        }
        let mail = mail.body(body).map_err(|error| self.failure(error))?;

        // The address that was checked is the one that is used. TLS still verifies the name.
        let addr = find_reachable_addr(&self.host, self.port).await?;
        let tls = self.tls().map_err(|error| self.failure(error))?;
        let mut transport =
            AsyncSmtpTransport::<Tokio1Executor>::builder_dangerous(addr.ip().to_string())
                .port(self.port)
                .tls(tls);
        if let Some(credentials) = &self.credentials {
            transport = transport.credentials(credentials.clone());
        }
        transport
            .build::<Tokio1Executor>()
            .send(mail)
            .await
            .map(drop)
            .map_err(|error| self.failure(error))
    }

    fn tls(&self) -> Result<Tls, smtp::Error> {
        let mut parameters = TlsParameters::builder(self.host.clone());
        if !self.authorities_pem.is_empty() {
            let authorities = Certificate::from_pem(
                self.authorities_pem.trim_start_matches('\u{feff}').as_bytes(),
            )?;
            parameters = parameters
                .certificate_store(CertificateStore::None)
                .add_root_certificate(authorities);
        }
        Ok(match self.security {
            Security::Plain => Tls::None,
            Security::StartTls => Tls::Required(parameters.build()?),
            Security::ImplicitTls => Tls::Wrapper(parameters.build()?),
        })
    }

    fn failure(&self, why: impl std::fmt::Display) -> Failure {
        let what = format!("cannot send mail through {} port {}", self.host, self.port);

        // A server's reply may repeat the addresses, which are sealed everywhere else.
        let why = why.to_string();
        let words = why.split(' ').map(|word| if word.contains('@') { "(address)" } else { word });
        Failure::new(ErrorCode::OtherServer, what).because(Vec::from_iter(words).join(" "))
    }
}

fn mail_address(text: &str) -> Result<lettre::Address, Failure> {
    text.parse().map_err(|_| {
        invalid("missing or invalid email address: expected smtp://HOST/you@example.org")
    })
}

fn credentials(
    user: Option<String>,
    password: Option<String>,
    security: Security,
) -> Result<Option<Credentials>, Failure> {
    match (user, password) {
        (None, None) => Ok(None),
        (Some(_), None) => Err(invalid("the user requires a password: add `--secret-file FILE`")),
        (None, Some(_)) => Err(invalid("a password requires a user: use USER@HOST")),
        _ if security == Security::Plain => Err(invalid("refusing to send a password without TLS")),
        (Some(user), Some(password)) => Ok(Some(Credentials::new(user, password))),
    }
}
