/** Exports an account's library as files. */

export { archiveOf } from './archive.ts'
export { readableText } from './files.ts'
export { dateOf, fileNameOf, formatTime, safeTitle } from './names.ts'
export { ignoreCorrupt } from './read.ts'
