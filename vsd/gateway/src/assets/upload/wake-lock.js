// Keeps the screen on during an upload, since a phone stops a page whose screen is off.

let isWanted = false;
/** @type {Promise<WakeLockSentinel | undefined>} */
let held = Promise.resolve(undefined);

function update() {
  held = held.then(async (lock) => {
    if (lock && !isWanted) await lock.release();
    if (!isWanted || (lock && !lock.released)) return lock;
    // Browsers refuse without HTTPS, and when the battery is low.
    return navigator.wakeLock?.request('screen').catch(() => undefined);
  });
}

/** @param {boolean} wanted */
export function keepAwake(wanted) {
  isWanted = wanted;
  update();
}

// A page that is hidden loses its lock.
document.addEventListener('visibilitychange', update);
