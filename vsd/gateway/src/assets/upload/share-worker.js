// The service worker behind the share sheet. It holds the shared files until the upload page asks for them, so that
// they are sent like any others: after a choice of folder, and in pieces that survive a lost connection.

/** @typedef {Event & {request: Request, respondWith: (response: Promise<Response>) => void}} FetchEvent */

/** @type {FormDataEntryValue[]} */
let sharedFiles = [];

/** @param {Request} request */
async function holdFiles(request) {
  if (request.method === 'POST') sharedFiles = (await request.formData()).getAll('file');
  return Response.redirect('/upload#shared', 303);
}

self.addEventListener('fetch', (event) => {
  const fetching = /** @type {FetchEvent} */ (event);
  fetching.respondWith(holdFiles(fetching.request));
});

self.addEventListener('message', ({ ports }) => {
  ports[0].postMessage(sharedFiles.splice(0).filter((file) => file instanceof File));
});
