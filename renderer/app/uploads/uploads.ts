/**
 * The upload queue, which survives navigation.
 * Invariant: an upload stays listed until the node has received all of it or the user removes it.
 */
import { imports } from '../../../node-core/contract/api/library/imports.ts'
import { VivimError } from '../../../node-core/contract/errors.ts'
import type { ImportId } from '../../../node-core/contract/ids.ts'
import type { Output } from '../../../node-core/contract/method.ts'
import type { Client } from '../../client.ts'
import type { Picked } from './picking.ts'
import { rateOf, type Sample, secondsLeft, withSample } from './transfer-rate.ts'

export type ImportRun = Output<(typeof imports)['imports.upload']>

export interface Upload {
  readonly id: number
  readonly name: string
  readonly files: number
  /** Total file size, excluding request overhead. */
  readonly bytes: number
  readonly sent: number
  readonly state: 'waiting' | 'sending' | 'failed'
  /** Bytes per second. */
  readonly rate: number | null
  readonly secondsLeft: number | null
  /** `unreadable` if the file could not be read, otherwise the node's error. */
  readonly error?: unknown
}
export const unreadable = Symbol('unreadable')

export interface Uploads {
  readonly current: readonly Upload[]
  subscribe(changed: () => void): () => void
  add(picked: readonly Picked[]): void
  /** Cancels an upload. The node discards partial data. */
  cancel(id: number): void
  again(id: number): void
}

type Queued = Picked & { readonly isPrivate: boolean }

/** Browsers limit connections per origin, and the UI needs some too. */
const maxConcurrent = 2
const nameLimit = 200

/**
 * `arrived` is awaited before the upload leaves the list.
 * @param open imports files by local path; resolves to undefined if they must be uploaded
 * @param isPrivate is asked when files are added, so a later change does not affect those that wait
 */
export function createUploads(
  client: Pick<Client, 'upload'>,
  arrived: (run: Pick<ImportRun, 'id'>) => Promise<unknown>,
  open?: (files: readonly File[], isPrivate: boolean) => Promise<ImportId | undefined>,
  isPrivate: () => boolean = () => false,
): Uploads {
  let current: readonly Upload[] = []
  let last = 0
  const listeners = new Set<() => void>()
  const sources = new Map<number, Queued>()
  const running = new Map<number, AbortController>()

  const show = (next: readonly Upload[]) => {
    current = next
    for (const listener of [...listeners]) listener()
  }
  const change = (id: number, some: Partial<Upload>) =>
    show(current.map((upload) => (upload.id === id ? { ...upload, ...some } : upload)))
  const remove = (id: number) => {
    sources.delete(id)
    show(current.filter((upload) => upload.id !== id))
  }
  const startWaiting = () => {
    for (const { id, state } of current) {
      if (running.size >= maxConcurrent) return
      if (state === 'waiting') void send(id)
    }
  }

  async function send(id: number): Promise<void> {
    const picked = sources.get(id)
    if (!picked) return
    const abort = new AbortController()
    running.set(id, abort)
    change(id, { state: 'sending', sent: 0, rate: null, secondsLeft: null, error: undefined })
    let samples: readonly Sample[] = []
    const total = bytesOf(picked)
    const onSent = (bytes: number, at: number) => {
      samples = withSample(samples, { at, bytes })
      change(id, { sent: Math.min(bytes, total), rate: rateOf(samples), secondsLeft: secondsLeft(samples, total) })
    }
    try {
      const opened = picked.given && open && !picked.restores ? await open(picked.given, picked.isPrivate) : undefined
      if (abort.signal.aborted) return
      await arrived(opened ? { id: opened } : await begin(client, picked, abort.signal, onSent))
      remove(id)
    } catch (error) {
      if (!abort.signal.aborted) change(id, { state: 'failed', error: (await isReadable(picked)) ? error : unreadable })
    } finally {
      running.delete(id)
      startWaiting()
    }
  }

  return {
    get current() {
      return current
    },
    subscribe(changed) {
      listeners.add(changed)
      return () => listeners.delete(changed)
    },
    add(picked) {
      const added = picked.map((one): Upload => {
        last += 1
        sources.set(last, { ...one, isPrivate: isPrivate() })
        const size = { files: one.files.length, bytes: bytesOf(one), sent: 0, rate: null, secondsLeft: null }
        return { id: last, name: one.name, state: 'waiting', ...size }
      })
      show([...current, ...added])
      startWaiting()
    },
    cancel(id) {
      running.get(id)?.abort()
      remove(id)
    },
    again(id) {
      change(id, { state: 'waiting', error: undefined })
      startWaiting()
    },
  }
}

const bytesOf = ({ files }: Picked): number => files.reduce((sum, { file }) => sum + file.size, 0)

async function begin(
  { upload }: Pick<Client, 'upload'>,
  picked: Queued,
  signal: AbortSignal,
  onSent: (bytes: number, at: number) => void,
): Promise<ImportRun> {
  const name = picked.name.toWellFormed().trim().slice(0, nameLimit) || 'export'
  const input = { name, ...(picked.isPrivate && { private: true }), ...(picked.restores && { keepDeleted: false }) }
  const [only] = picked.files
  if (!only) throw new VivimError('import-empty')
  if (!picked.folder) return await upload(imports['imports.upload'], input, only.file, { signal, onSent })
  const form = new FormData()
  for (const { path, file } of picked.files) form.append('files', file, path)
  return await upload(imports['imports.upload-files'], input, form, { signal, onSent })
}

/** Checks that the first files are readable. A moved or changed file otherwise looks like a network error. */
async function isReadable({ files }: Picked): Promise<boolean> {
  try {
    for (const { file } of files.slice(0, 100)) await file.slice(0, 1).arrayBuffer()
    return true
  } catch {
    return false
  }
}
