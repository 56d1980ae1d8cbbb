import { range, revisionFor } from "./api.js";

const SLASH = 0x2f;
const NO_END = Uint8Array.of(0); // As the end of a range: there is none. As its start: the first key.
const BATCH = 100;
const SEARCH_BATCH = 1000;

/**
 * The keys and folders directly below a prefix, in order, from one key on. A folder is all keys that
 * are equal up to the next "/". The keys of a large folder are skipped, not read: its size is the
 * difference of two counts.
 *
 * @yields key, and for a folder its count of keys
 */
export async function* children(prefix, start, signal) {
  let folder = null; // Its left counts the keys from its first one to the end of the prefix.
  const skip = () => folder && endOf(folder.key);
  for await (const { key, left } of scan(prefix, start, BATCH, signal, skip)) {
    if (folder && folder.key.every((byte, i) => byte === key[i])) {
      continue;
    }
    if (folder) {
      yield { key: folder.key, count: folder.left - left };
    }
    const slash = key.indexOf(SLASH, prefix.length);
    folder = slash < 0 ? null : { key: key.slice(0, slash + 1), left };
    if (!folder) {
      yield { key };
    }
  }
  if (folder) {
    yield { key: folder.key, count: folder.left };
  }
}

/** All keys with a prefix, in order, from one key on. */
export function descendants(prefix, start, signal) {
  return scan(prefix, start, SEARCH_BATCH, signal, () => null);
}

/** The folders that lead to a prefix, the outermost first. */
export function foldersOf(prefix) {
  return [...prefix].flatMap((byte, i) => (byte === SLASH ? [prefix.slice(0, i + 1)] : []));
}

/**
 * Reads keys in batches, all at one revision.
 *
 * @param skip gives the key at which the next batch starts; null for the next key
 */
async function* scan(prefix, start, limit, signal, skip) {
  let from = start.length > 0 ? start : NO_END;
  const revision = await revisionFor(prefix, signal);
  for (;;) {
    const batch = await range(from, endOf(prefix), limit, revision, signal);
    yield* batch.keys.map((key, i) => ({ key, left: batch.count - i }));
    if (batch.count === batch.keys.length) {
      return;
    }
    from = skip() ?? Uint8Array.of(...batch.keys.at(-1), 0);
  }
}

/** The first key after all that have this prefix. */
function endOf(prefix) {
  const last = prefix.findLastIndex((byte) => byte !== 0xff);
  return last < 0 ? NO_END : Uint8Array.of(...prefix.slice(0, last), prefix[last] + 1);
}
