// Nodes, clips and other programs. Whatever is started or written ends with the process.
import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

export const IS_FULL = process.env.VS_BROWSERS === 'all';
export const FULL_ONLY = { skip: !IS_FULL && 'only in `make browsers`' };
export const WAIT_TIMEOUT_MS = 60_000;
const START_ATTEMPTS = 3;
export const LONG_MS = 900_000;
export const inRepo = (...path) => resolve(fileURLToPath(new URL('../..', import.meta.url)), ...path);
export const folder = mkdtempSync(join(tmpdir(), 'vs-browser-'));

const program = (name) => inRepo(process.env.CARGO_TARGET_DIR || 'target', 'debug', name);
const env = { PATH: process.env.PATH, HOME: folder, SDL_VIDEODRIVER: 'dummy', SDL_AUDIODRIVER: 'dummy' };
// Short waits spare a thumbnail for each upload. `make browsers` runs the nodes as people do.
let timing = IS_FULL ? {} : { VS_TEST_TIMING: 'short' };
const nodes = [];
process.on('exit', () => {
  nodes.forEach((node) => node.process.kill('SIGKILL'));
  rmSync(folder, { recursive: true, maxRetries: 5 });
});
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(1));

export const words = (text) => text.trim().split(/\s+/);
export const run = (name, args, timeout = WAIT_TIMEOUT_MS) =>
  promisify(execFile)(name, args, { cwd: folder, env, timeout, killSignal: 'SIGKILL' });

export async function until(what, check, ms = WAIT_TIMEOUT_MS) {
  for (const end = Date.now() + ms; Date.now() < end; await sleep(100)) {
    const found = await check();
    if (found) return found;
  }
  assert.fail(`waited in vain for ${what}`);
}

// H.264 with B pictures and a keyframe every 2 s, and AAC.
export async function clip(name, picture, sound, more = '') {
  await run('ffmpeg', words(`-v error -copyts -f lavfi -i ${picture} -f lavfi -i ${sound} ${more} -c:v libx264 -preset superfast
    -pix_fmt yuv420p -sc_threshold 0 -force_key_frames expr:gte(t,2*n_forced) -c:a aac -aac_coder fast -b:a 24k ${name}`));
  return join(folder, name);
}

export async function remux(name, args) {
  await run('ffmpeg', words(`-v error ${args} ${name}`));
  return join(folder, name);
}

// The picture shows its second in ten bits. It is just wide enough to have a smaller rendition.
export const clock = (name, seconds, more) => clip(name,
  `color=s=10x2:r=5:d=${seconds},format=gray,geq='255*mod(floor(T/2^X),2)',scale=720:32:flags=neighbor,setsar=1`,
  `sine=r=16000:d=${seconds}`, more);

// Not on 127.0.0.1, where an outgoing connection could take the port of a node that is down.
export async function freeAddr() {
  const server = createServer().listen(0, '127.0.0.2');
  await once(server, 'listening');
  const { address, port } = server.address();
  await once(server.close(), 'close');
  return `${address}:${port}`;
}

/** Gives the nodes of this file the waits of a real library. */
export function useStandardTiming() {
  timing = {};
}

export class Node {
  // Joins `first`, or begins a library.
  static async create(first, ...settings) {
    const node = new Node();
    const dir = join(folder, `n${nodes.push(node)}`);
    node.args = ['--data-dir', dir, '--set', `node.marker_dir=${dir}-marker`];
    node.args.push(...settings.flatMap((setting) => ['--set', setting]));
    node.dir = dir;

    // Another process may take a free port before the node does.
    for (let attempt = 1; ; attempt++) {
      const addr = await freeAddr();
      Object.assign(node, { addr, url: `http://${addr}` });
      try {
        await node.start(first ? ['--join', first.addr] : ['--bootstrap']);
        return node;
      } catch (error) {
        if (attempt === START_ATTEMPTS || !String(error).includes(`cannot listen on ${addr}`)) throw error;
      }
    }
  }

  // A library with accounts, whose `url` is its port without TLS, as in a household.
  static async withAccounts(...settings) {
    const web = await freeAddr();
    const node = await Node.create(undefined, `gateway.http_listen=${web}`, ...settings);
    await node.vsctl('cluster', 'secure', '--yes');
    return Object.assign(node, { url: `http://${web}` });
  }

  async start(args = []) {
    let log = '';
    this.process = spawn(program('vsd'), ['serve', '--listen', this.addr, ...this.args, ...args], { env: { ...env, ...timing } });
    this.process.stderr.on('data', (text) => (log += text));
    this.ended = once(this.process, 'exit');
    await until('a node to start', () => {
      assert.equal(this.process.exitCode, null, log);
      return log.includes(' ready node=');
    });
  }

  async kill() {
    this.process.kill('SIGKILL');
    await this.ended;
  }

  async get(path) {
    const answer = await fetch(this.url + path);
    if (!answer.ok) assert.fail(`${path}: ${await answer.text()}`);
    return /json/.test(answer.headers.get('Content-Type')) ? answer.json() : answer.text();
  }

  async vsctl(...args) {
    return (await run(program('vsctl'), ['--endpoint', this.addr, ...args], LONG_MS)).stdout.trim();
  }

  // Returns the id.
  async upload(file, rendition) {
    const id = await this.vsctl('upload', '--quiet', file);
    if (rendition) await this.vsctl('track', 'add', id, rendition, '--wait');
    return id;
  }
}

export const killNodes = () => Promise.all(nodes.map((node) => node.kill()));

// Runs `body` while one of our programs runs. It gets the first match of `pattern` in what the program prints.
export async function whileRunning(name, args, pattern, body) {
  const child = spawn(program(name), args, { env });
  const ended = once(child, 'exit');
  let output = '';
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text));
  try {
    const printed = () => {
      assert.equal(child.exitCode, null, output);
      return output.match(pattern)?.[0];
    };
    await body(await until(`${name} to print ${pattern}`, printed, LONG_MS));
  } finally {
    child.kill('SIGINT');
    await ended;
  }
}
