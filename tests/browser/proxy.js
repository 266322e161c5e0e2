// A reverse proxy in front of a node, which a test may answer for.
import { once } from 'node:events';
import { createServer, request as send } from 'node:http';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';

const SLOW_BYTES = 8_192;
const SLOW_MS = 200;

/** @param {AsyncIterable<Buffer>} body */
async function* slowly(body) {
  for await (const bytes of body) {
    for (let at = 0; at < bytes.length; at += SLOW_BYTES) {
      yield bytes.subarray(at, at + SLOW_BYTES);
      await sleep(SLOW_MS);
    }
  }
}

/**
 * Returns its URL. It ends with the test.
 *
 * @param {import('node:test').TestContext} t
 * @param {string} target
 * @param {(request: import('node:http').IncomingMessage) => {status: number, type?: string, body?: string} | undefined} intercept
 * @param {RegExp} [slowPaths] Their answers arrive at 40 kB/s.
 */
export async function startProxy(t, target, intercept, slowPaths) {
  const server = createServer((request, response) => {
    const own = intercept(request);
    if (own) {
      const { status, type = 'text/html', body = `<h1>${status}</h1>` } = own;
      request.resume().on('end', () => response.writeHead(status, { 'Content-Type': type }).end(body));
      return;
    }

    const { method, headers, url } = request;
    const onward = send(target + url, { method, headers }, (answer) => {
      response.writeHead(answer.statusCode, answer.headers);
      // A browser may hang up at any time, so an error is no failure.
      if (slowPaths?.test(url)) pipeline(answer, slowly, response, () => {});
      else answer.pipe(response);
    });
    request.pipe(onward).on('error', () => response.destroy());
  });

  await once(server.listen(0, '127.0.0.2'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.2:${server.address().port}`;
}
