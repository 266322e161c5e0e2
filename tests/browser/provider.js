// A real OpenID provider on loopback, with people and keys that a test can change.
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { SignJWT } from 'jose';
import OidcProvider from 'oidc-provider';

// The client secret contains the characters that Basic authentication must escape.
export const CLIENT_SECRET = 'a+b:c%d';
const KEY_TYPES = { RS256: 'rsa', PS256: 'rsa', ES256: 'ec', EdDSA: 'ed25519' };

export function newKey(alg) {
  const { privateKey } = generateKeyPairSync(KEY_TYPES[alg], { modulusLength: 2048, namedCurve: 'P-256' });
  return { alg, kid: randomUUID(), privateKey };
}

export class Provider {
  // The claims of each subject.
  people = {};

  static async start() {
    const provider = new Provider();
    provider.server = createServer((request, response) => provider.answer(request, response)).listen(0, '127.0.0.1').unref();
    await once(provider.server, 'listening');
    provider.issuer = `http://127.0.0.1:${provider.server.address().port}`;
    return provider;
  }

  // From now on it serves the library at `site`, and publishes only these keys.
  configure(site, keys) {
    this.keys = keys;
    const oidc = new OidcProvider(this.issuer, {
      clients: [{ client_id: 'v-stack', client_secret: CLIENT_SECRET, redirect_uris: [`${site}/auth/oidc/callback`] }],
      jwks: { keys: keys.map(({ kid, privateKey }) => ({ ...privateKey.export({ format: 'jwk' }), kid })) },
      pkce: { required: () => true },
      claims: { profile: ['preferred_username', 'name'], groups: ['groups'] },
      findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, ...this.people[sub] }) }),
    });
    // Its own pages would load a font from the internet.
    oidc.use(async (context, next) => {
      await next();
      if (typeof context.body === 'string') context.body = context.body.replace(/@import url\(.*?\);/, '');
    });
    this.answer = oidc.callback();
  }

  // A token for this subject, valid unless `changes` spoil it.
  token(sub, changes = {}, { alg, kid, privateKey } = this.keys[0]) {
    const claims = { iss: this.issuer, aud: 'v-stack', exp: Math.floor(Date.now() / 1000) + 3600, sub, ...this.people[sub] };
    return new SignJWT({ ...claims, jti: randomUUID(), ...changes }).setProtectedHeader({ alg, kid }).sign(privateKey);
  }

  stop() {
    this.server.close().closeAllConnections();
  }
}
