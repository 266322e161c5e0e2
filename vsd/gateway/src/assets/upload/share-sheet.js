// Makes the installed library a target of a phone's share sheet.

const SCOPE = '/upload/shared';

function register() {
  navigator.serviceWorker?.register(new URL('share-worker.js', import.meta.url), { scope: SCOPE });
}

/** Only an installed library is in the share sheet, so no other browser gets a service worker. */
export function joinShareSheet() {
  if (matchMedia('(display-mode: standalone)').matches) register();
  window.addEventListener('appinstalled', register);
}

/** @returns {Promise<File[]>} */
export async function takeSharedFiles() {
  const worker = (await navigator.serviceWorker?.getRegistration(SCOPE))?.active;
  if (!worker) return [];

  const { port1, port2 } = new MessageChannel();
  worker.postMessage(null, [port2]);
  return new Promise((resolve) => {
    port1.onmessage = ({ data }) => resolve(data);
  });
}
