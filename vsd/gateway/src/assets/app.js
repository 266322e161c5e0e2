// The script of every page. The player and the upload page each have one more.

import {
  closeWhenLeft,
  countSelected,
  guardUnsaved,
  hideIfBroken,
  offerCopy,
  offerWayBack,
} from './conveniences.js';
import { awaitApproval, keepLive, reloadSoon } from './live.js';
import { keepPlace, listenToRemote } from './remote/pages.js';
import { suggestWhileTyping } from './suggestions.js';

document.querySelectorAll('.menu').forEach(closeWhenLeft);
document.querySelectorAll('#selection').forEach(countSelected);
document.querySelectorAll('.share-link').forEach(offerCopy);
document.querySelectorAll('img').forEach(hideIfBroken);
document.querySelectorAll('#live').forEach(keepLive);
document.querySelectorAll('[data-reload]').forEach(reloadSoon);
document.querySelectorAll('[data-guarded]').forEach(guardUnsaved);
document.querySelectorAll('[data-back]').forEach(offerWayBack);
document.querySelectorAll('[role="search"]').forEach(suggestWhileTyping);
document.querySelectorAll('[data-waiting]').forEach(awaitApproval);

listenToRemote();
if (document.querySelector('.cards, .hero')) keepPlace();
