/** Tracks which blobs are in use, missing or ready for deletion. */
export { blobsInUse, knownBlobs, orphanedBlobs } from './orphans.ts'
export { readImage } from './read-image.ts'
export { addBlobRef, isReferenced, orphanIfUnused, releaseBlobRefs } from './refs.ts'
export { type AwaitedBlob, awaitBlob, awaitedPlace, blobName, blobPlace } from './rows.ts'
export { smallBlob } from './small-blobs.ts'
export { stripImage } from './strip-image.ts'
export { stripMedia } from './strip-media.ts'
