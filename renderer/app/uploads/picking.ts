/** Groups selected or dropped files into imports. */

export interface PickedFile {
  /** Slash-separated path starting with the selected folder, or just the file name. */
  readonly path: string
  readonly file: File
}
/** Becomes one import. */
export interface Picked {
  readonly name: string
  /** True if uploaded as a folder with paths, false for a single file. */
  readonly folder: boolean
  readonly files: readonly PickedFile[]
  /** The original files or folder, if available, for importing by local path. */
  readonly given?: readonly File[]
  /** Brings back the conversations that were deleted. Otherwise they are left out. */
  readonly restores?: boolean
}

/** Dot folders are skipped, except these, which contain chat sessions. */
const allowedDotFolders = new Set(['.claude', '.codex'])
const isSkipped = (name: string): boolean => name.startsWith('.') && !allowedDotFolders.has(name)
/** Matches the manifest of a multi-part export. */
const partsManifest = /^manifest-.*\.json$/i

/** One import per file, unless a manifest marks them as parts of one export. */
export function pickFiles(files: readonly File[]): Picked[] {
  const all = files.map((file) => ({ path: file.name, file }))
  const manifest = all.find(({ path }) => partsManifest.test(path))
  if (manifest && all.length > 1) return [{ name: manifest.path, folder: true, files: all, given: files }]
  return all.map((one) => ({ name: one.path, folder: false, files: [one], given: [one.file] }))
}

/** Groups the files from a folder picker into one import per folder. */
export function pickFolder(files: readonly File[]): Picked[] {
  const folders = new Map<string, PickedFile[]>()
  for (const file of files) {
    const path = file.webkitRelativePath || file.name
    const [first = path, ...inner] = path.split('/')
    if (inner.some(isSkipped)) continue
    const folder = folders.get(first)
    if (folder) folder.push({ path, file })
    else folders.set(first, [{ path, file }])
  }
  return [...folders].map(([name, inside]) => ({ name, folder: true, files: inside }))
}

/** Collects dropped files recursively. Must be called synchronously in the drop handler. */
export async function pickDropped(dropped: Pick<DataTransfer, 'items' | 'files'>): Promise<Picked[]> {
  // Items expire after the event, so read them before the first await.
  const items = [...dropped.items].filter(({ kind }) => kind === 'file')
  const entries = items.map((item) => ({ entry: item.webkitGetAsEntry(), given: item.getAsFile() }))
  const files = [...dropped.files]
  if (entries.every(({ entry }) => entry === null)) return pickFiles(files)
  const single: File[] = []
  const folders: Picked[] = []
  for (const { entry, given } of entries) {
    if (entry && isDirectory(entry))
      folders.push({ name: entry.name, folder: true, files: await filesIn(entry, entry.name), ...(given && { given: [given] }) })
    else if (entry && isFile(entry)) single.push(given ?? (await fileOf(entry)))
  }
  return [...pickFiles(single), ...folders]
}

async function filesIn(folder: FileSystemDirectoryEntry, path: string): Promise<PickedFile[]> {
  const found: PickedFile[] = []
  for (const entry of await entriesOf(folder)) {
    if (isSkipped(entry.name)) continue
    const inner = `${path}/${entry.name}`
    if (isDirectory(entry)) found.push(...(await filesIn(entry, inner)))
    else if (isFile(entry)) found.push({ path: inner, file: await fileOf(entry) })
  }
  return found
}

/** Reads entries in batches until one is empty. */
async function entriesOf(folder: FileSystemDirectoryEntry): Promise<FileSystemEntry[]> {
  const reader = folder.createReader()
  const all: FileSystemEntry[] = []
  for (;;) {
    const batch = await new Promise<FileSystemEntry[]>((resolve, reject) => reader.readEntries(resolve, reject))
    if (batch.length === 0) return all
    all.push(...batch)
  }
}

const fileOf = (entry: FileSystemFileEntry): Promise<File> => new Promise((resolve, reject) => entry.file(resolve, reject))
const isDirectory = (entry: FileSystemEntry): entry is FileSystemDirectoryEntry => entry.isDirectory
const isFile = (entry: FileSystemEntry): entry is FileSystemFileEntry => entry.isFile
