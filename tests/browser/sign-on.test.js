import assert from 'node:assert/strict';
import { createPublicKey } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createRemoteJWKSet, jwtVerify } from 'jose';
import { Node, WAIT_TIMEOUT_MS, clock, folder, until } from './nodes.js';
import { scenario, visit } from './players.js';
import { CLIENT_SECRET, Provider, newKey } from './provider.js';

const PASSWORD = 'correct-horse-battery';
const SECRET_FILE = join(folder, 'client-secret');

// Returns the settings for its node.
function prepareLibrary(provider) {
  // vsctl would otherwise still be logged in to the previous library.
  rmSync(join(folder, '.config'), { recursive: true, force: true });
  writeFileSync(SECRET_FILE, CLIENT_SECRET, { mode: 0o600 });
  return [`oidc.issuer=${provider.issuer}`, `oidc.client_secret_file=${SECRET_FILE}`];
}

async function libraryOf(provider, keys) {
  const node = await Node.withAccounts(...prepareLibrary(provider));
  provider.configure(node.url, keys);
  return node;
}

async function accounts(node) {
  const { items } = JSON.parse(await node.vsctl('user', 'ls', '-o', 'json'));
  return items.map(({ name, role }) => `${name} ${role}`);
}

const doctor = (node) => node.vsctl('doctor', '-o', 'json').catch(({ stdout }) => stdout);

async function signOn(page, node, subject) {
  await page.context().clearCookies();
  await page.goto(`${node.url}/browse/folders`);
  await page.getByRole('link', { name: 'Log in with single sign-on' }).click();
  await page.locator('[name=login]').fill(subject);
  await page.locator('[name=password]').fill('any');
  await page.getByRole('button', { name: 'Sign-in' }).click();
  await page.getByRole('button', { name: 'Continue' }).click();
  await page.waitForURL(`${node.url}/**`);
}

scenario('people sign on as their subject, with the role of their group, also after a restore', {}, () => visit({}, async (page) => {
  const provider = await Provider.start();
  let node = await libraryOf(provider, [newKey('RS256')]);
  await node.vsctl('user', 'add', 'eva', '--role', 'admin');
  provider.people = {
    1: { preferred_username: 'Eva', name: 'Éva Nagy', groups: ['staff', 'vs-uploaders'] },
    2: { preferred_username: 'guest', groups: ['staff'] },
  };

  const callback = page.waitForRequest('**/auth/oidc/callback*');
  await signOn(page, node, '1');
  assert.equal(page.url(), `${node.url}/browse/folders`);
  assert.deepEqual(await accounts(node), ['admin admin', 'eva admin', 'eva-2 uploader']);

  await node.vsctl('folder', 'viewers', 'Lessons', 'group:sso:staff');
  await node.vsctl('upload', await clock('lesson.mp4', 1), '--folder', 'Lessons');
  const seen = async () => (await (await page.request.get(`${node.url}/videos`)).json()).items.length;
  assert.equal(await seen(), 1);
  assert.match(await page.locator('header').textContent(), /Log out Éva Nagy/);

  await signOn(page, node, '2');
  await page.getByRole('alert').getByText('has no role').waitFor();
  assert.equal((await page.request.get(`${node.url}/videos`)).status(), 401);
  assert.match(await node.vsctl('logs'), /has no role.*staff/);

  // This browser has begun a log-in, but not that one.
  await page.goto((await callback).url());
  await page.getByRole('alert').getByText('another window').waitFor();

  await node.vsctl('backup', 'create', 'backup');
  node = await libraryOf(provider, provider.keys);
  await node.vsctl('backup', 'restore', 'backup');
  assert.match(await node.vsctl('ls', '--as', 'eva-2'), /lesson/);

  provider.people[1] = { preferred_username: 'renamed', groups: ['vs-editors'] };
  await signOn(page, node, '1');
  assert.deepEqual(await accounts(node), ['admin admin', 'eva admin', 'eva-2 editor']);
  assert.equal(await seen(), 0, 'she has left the staff');
  provider.stop();
}));

scenario('doctor finds a library that asks nobody to log in, a wrong client secret, and a blocked endpoint', {}, async () => {
  const provider = await Provider.start();
  const node = await Node.create(undefined, ...prepareLibrary(provider));
  provider.configure(node.url, [newKey('RS256')]);

  assert.match(await doctor(node), /login is not required/);

  // The discovery document has moved, and does not list one of our scopes.
  const answer = provider.answer;
  const discovery = await (await fetch(`${provider.issuer}/.well-known/openid-configuration`)).json();
  provider.answer = (request, response) => {
    if (request.url.startsWith('/.well-known/')) return response.writeHead(301, { location: '/moved' }).end();
    if (request.url !== '/moved') return answer(request, response);
    response.end(JSON.stringify({ ...discovery, scopes_supported: ['openid', 'profile'] }));
  };
  assert.match(await doctor(node), /does not list the scope groups/);

  writeFileSync(SECRET_FILE, 'mistyped');
  assert.match(await doctor(node), /the provider rejected this library/);

  // A proxy in front of the provider can block one path, and then says nothing about the secret.
  provider.answer = (request, response) =>
    request.url === '/token' ? response.writeHead(400).end('<h1>Blocked</h1>') : answer(request, response);
  assert.match(await doctor(node), /\/token returned 400 Bad Request/);
  provider.stop();
});

scenario('the tokens of the provider work by its published keys, and ours by ours', {}, async () => {
  const provider = await Provider.start();
  const keys = ['RS256', 'PS256', 'ES256', 'EdDSA'].map(newKey);
  const node = await libraryOf(provider, keys);
  provider.people.bot = { groups: ['vs-operators'] };
  const ask = async (token) => {
    const answer = await fetch(`${node.url}/metrics`, { headers: { authorization: `Bearer ${await token}` } });
    return `${answer.status} ${await answer.text()}`;
  };

  for (const key of keys) assert.match(await ask(provider.token('bot', {}, key)), /^200 .*via="oidc"} 1/s);

  const claims = (await provider.token('bot')).split('.')[1];
  const unsigned = Buffer.from(JSON.stringify({ alg: 'none', kid: keys[0].kid })).toString('base64url');
  const publicKey = createPublicKey(keys[0].privateKey).export({ format: 'der', type: 'spki' });
  const now = Math.floor(Date.now() / 1000);
  for (const [token, answer] of [
    [provider.token('bot', { iss: `${provider.issuer}/other` }), /^401 .*issuer/],
    [provider.token('bot', { aud: 'another-client' }), /^401 .*audience/],
    [provider.token('bot', { aud: undefined }), /^401 .*`aud` claim is missing/],
    [provider.token('bot', { exp: now - 1 }), /^401 .*expired/],
    [provider.token('bot', { exp: undefined }), /^401 .*`exp` claim is missing/],
    [provider.token('bot', { nbf: now + 3000 }), /^401 .*not valid yet/],
    [provider.token('bot', { groups: [] }), /^403 .*no role/],
    [provider.token('bot', { groups: 'vs-viewers' }), /^403 .*requires the role operator/],
    [provider.token('bot', {}, { ...keys[1], kid: keys[0].kid }), /^401 .*signature/],
    [provider.token('bot', {}, { ...keys[0], alg: 'HS256', privateKey: publicKey }), /^401 .*shared secret/],
    [`${unsigned}.${claims}.`, /^401 .*not a signed JWT/],
    ['half-a-token', /starting with vs1_, or an access_token/],
  ]) assert.match(await ask(token), answer);

  // Long answers check their token again, and must know this kind.
  const events = await fetch(`${node.url}/events/stream`, {
    headers: { authorization: `Bearer ${await provider.token('bot')}` },
    signal: AbortSignal.timeout(WAIT_TIMEOUT_MS),
  });
  await node.upload(await clock('news.mp4', 1));
  let received = '';
  for await (const bytes of events.body) if ((received += Buffer.from(bytes)).includes('news')) break;
  assert.match(received, /news/);

  // An older token does not bring back a role that a newer one has lost.
  assert.match(await ask(provider.token('demoted', { iat: now, groups: 'vs-viewers' })), /^403/);
  assert.match(await ask(provider.token('demoted', { iat: now - 9, groups: 'vs-admins' })), /^403/);

  provider.configure(node.url, [newKey('RS256')]);
  await until('the new key to work', async () => (await ask(provider.token('bot'))).startsWith('200'));
  assert.match(await ask(provider.token('bot', {}, keys[0])), /^401 .*signing key is unknown/);

  provider.stop();
  assert.match(await ask(provider.token('bot')), /^200/);
  await assert.rejects(node.vsctl('doctor'), ({ stdout }) => /oidc.*cannot connect/s.test(stdout));

  // Passwords work without the provider, and a proxy can check the token that they give.
  await node.vsctl('settings', 'set', 'accounts.registration', 'open');
  await visit({}, async (page) => {
    await page.goto(node.url);
    await page.getByRole('link', { name: 'Create an account' }).click();
    await page.getByLabel('New password').fill(PASSWORD);
    await page.getByLabel('Confirm password').fill(PASSWORD);
    await page.getByLabel('Name').fill('ben');
    await page.getByRole('button', { name: 'Create account' }).click();
    await page.waitForURL(`${node.url}/`);
  });
  const login = await fetch(`${node.url}/auth/login`, { method: 'POST', body: JSON.stringify({ name: 'ben', password: PASSWORD }) });
  const published = createRemoteJWKSet(new URL(`${node.url}/.well-known/jwks.json`));
  const { payload } = await jwtVerify((await login.json()).access_token, published, { audience: 'v-stack' });
  assert.deepEqual([payload.preferred_username, payload.role, payload.exp - payload.iat], ['ben', 'viewer', 86_400]);

  // Of the four accounts, those of `bot` and `demoted` need the provider.
  await node.kill();
  await node.start(['--set', 'oidc.issuer=', '--set', 'oidc.client_secret_file=']);
  assert.match(await doctor(node), /no oidc.issuer, so 2 accounts cannot log in here/);
});
