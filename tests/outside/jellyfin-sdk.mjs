// Browses a library with @jellyfin/sdk, and prints what it has seen. Its arguments are URL, NAME and PASSWORD.

import { Jellyfin } from "@jellyfin/sdk";
import { getAuthenticationApi, getLibraryApi, getShowApi, getUserViewApi } from "@jellyfin/sdk/lib/utils/api/index.js";

/**
 * @param {{ Items: { Name: string }[] }} list
 * @returns {string[]}
 */
const names = (list) => list.Items.map((item) => item.Name);

const [url, name, password] = process.argv.slice(2);
const jellyfin = new Jellyfin({
  clientInfo: { name: "TypeScript SDK", version: "1.0" },
  deviceInfo: { name: "Tests", id: "node" },
});

// The SDK gives a negative score to a server whose product name or version it refuses.
const [server] = await jellyfin.discovery.getRecommendedServers([url]);
if (server.score < 0) {
  throw new Error(`the server is refused: ${JSON.stringify(server.issues)}`);
}

const api = jellyfin.createApi(url);
await getAuthenticationApi(api).authenticateUserByName({ authenticateUserByName: { Username: name, Pw: password } });
const library = getLibraryApi(api);
const shows = getShowApi(api);

const { data: views } = await getUserViewApi(api).getUserViews();
const { data: films } = await library.getItems({ parentId: views.Items[0].Id, sortBy: ["SortName"] });
const { data: found } = await library.getItems({ searchTerm: "coast", includeItemTypes: ["Series"], recursive: true });
const seriesId = found.Items[0].Id;
const { data: seasons } = await shows.getSeasons({ seriesId });
const { data: episodes } = await shows.getEpisodes({ seriesId, seasonId: seasons.Items[0].Id });
const { data: file } = await library.getDownload({ itemId: films.Items[1].Id }, { responseType: "arraybuffer" });

const seen = {
  views: names(views),
  films: names(films),
  found: names(found),
  episodes: names(episodes),
  downloaded: file.byteLength,
};
console.log(JSON.stringify(seen));
