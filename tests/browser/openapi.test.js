// The description of the HTTP API, as other people's tools read it. It needs no browser, only packages of npm.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { Validator } from '@seriousme/openapi-schema-validator';
import Ajv from 'ajv/dist/2020.js';
import { OpenAPIClientAxios } from 'openapi-client-axios';
import { Node, clock, inRepo, killNodes, until } from './nodes.js';

const description = () => JSON.parse(readFileSync(inRepo('proto/openapi.json')));
after(killNodes);

test('the description is valid, and each operation has an id of its own', async () => {
  const api = description();
  assert.deepEqual(await new Validator().validate(api), { valid: true });

  const operations = Object.values(api.paths).flatMap(Object.values);
  assert.equal(new Set(operations.map(({ operationId }) => operationId)).size, operations.length);

  // The schema of OpenAPI 3.1 does not look into schemas.
  const parameters = operations.flatMap((operation) => operation.parameters ?? []);
  const ajv = new Ajv();
  for (const schema of [...parameters.map((it) => it.schema), ...Object.values(api.components.schemas)]) {
    assert(ajv.validateSchema(schema), `${ajv.errorsText()} in ${JSON.stringify(schema)}`);
  }
  for (const { schema } of parameters.filter(({ name }) => name === 'limit')) assert.equal(schema.maximum, 1000);
});

test('a client that is made from it uploads, lists and shares', async () => {
  const node = await Node.withAccounts();
  const headers = { Authorization: `Bearer ${await node.vsctl('token', 'create')}` };
  const axiosConfigDefaults = { baseURL: node.url, headers, proxy: false };
  const client = await new OpenAPIClientAxios({ definition: description(), axiosConfigDefaults }).init();

  const form = new FormData();
  form.append('file', new Blob([readFileSync(await clock('clock.mp4', 2))]), 'clock.mp4');
  const { data: received } = await client.postUpload(null, form);
  const upload = await until('the video', async () => {
    const { data } = await client.getUploadsById(received.id);
    return data.state === 'ready' && data;
  });

  const { data: page } = await client.getVideos({ q: 'clock', limit: 5 });
  assert.deepEqual(page.items.map(({ id }) => id), [upload.video_id]);

  const { data: link } = await client.postShares(null, { video: upload.video_id });
  assert.match(await (await fetch(`${link.url}/master.m3u8`)).text(), /^#EXTM3U/);
});
