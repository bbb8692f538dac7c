/** The data block and signature of a shared HTML file. Sharing writes such files, and imports read them. */
export { DATA_BLOCK, type FilePost, filePost, pageHash, readShareFile } from './read.ts'
export { type FileSigner, signManifest } from './signature.ts'
