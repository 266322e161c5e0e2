// The script of every page. The player and the upload page each have one more.

import {
  closeWhenLeft,
  countSelected,
  guardUnsaved,
  hideIfBroken,
  keepFromReposting,
  offerCopy,
  offerWayBack,
  submitOnce,
} from './conveniences.js';
import { trashInPlace } from './copies.js';
import { IS_EMBEDDED } from './dom.js';
import { keepWithoutLeaving } from './keep.js';
import { awaitApproval, keepLive, reloadSoon } from './live.js';
import { keepPlace, listenToRemote } from './remote/pages.js';
import { suggestWhileTyping } from './suggestions.js';
import { joinShareSheet } from './upload/share-sheet.js';

document.querySelectorAll('.menu').forEach(closeWhenLeft);
document.querySelectorAll('#selection').forEach(countSelected);
document.querySelectorAll('.share-link, .embed-code').forEach(offerCopy);
document.querySelectorAll('.copies').forEach(trashInPlace);
document.querySelectorAll('img').forEach(hideIfBroken);
document.querySelectorAll('#live').forEach(keepLive);
document.querySelectorAll('[data-reload]').forEach(reloadSoon);
document.querySelectorAll('[data-guarded]').forEach(guardUnsaved);
document.querySelectorAll('[data-address]').forEach(keepFromReposting);
document.querySelectorAll('[data-back]').forEach(offerWayBack);
document.querySelectorAll('[role="search"]').forEach(suggestWhileTyping);
document.querySelectorAll('[data-waiting]').forEach(awaitApproval);
keepWithoutLeaving();
submitOnce();

// The history and the arrows belong to the site around a frame.
if (!IS_EMBEDDED) listenToRemote();
if (document.querySelector('.cards, .hero')) keepPlace();
if (document.querySelector('[rel=manifest]')) joinShareSheet();
