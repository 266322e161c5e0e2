// A reverse proxy in front of a node, which a test may answer for.
import { once } from 'node:events';
import { createServer, request as send } from 'node:http';

/**
 * Returns its URL. It ends with the test.
 *
 * @param {import('node:test').TestContext} t
 * @param {string} target
 * @param {(request: import('node:http').IncomingMessage) => {status: number, type?: string, body?: string} | undefined} intercept
 */
export async function startProxy(t, target, intercept) {
  const server = createServer((request, response) => {
    const own = intercept(request);
    if (own) {
      const { status, type = 'text/html', body = `<h1>${status}</h1>` } = own;
      request.resume().on('end', () => response.writeHead(status, { 'Content-Type': type }).end(body));
      return;
    }

    const { method, headers, url } = request;
    const onward = send(target + url, { method, headers }, (answer) => answer.pipe(response.writeHead(answer.statusCode, answer.headers)));
    request.pipe(onward).on('error', () => response.destroy());
  });

  await once(server.listen(0, '127.0.0.2'), 'listening');
  t.after(() => server.close().closeAllConnections());
  return `http://127.0.0.2:${server.address().port}`;
}
