/** Encrypted temporary storage for uploads and extracted nested archives. */
import { mkdir, open, readdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { Spool } from './reading/archives/spool.ts'

/** Stores encrypted files under random names. */
export interface Staging {
  /** Writes a stream durably and returns its name and size. */
  put(bytes: AsyncIterable<Uint8Array>, onBytes?: (total: number) => void): Promise<{ name: string; size: number }>
  open(name: string): Promise<StagedAccess>
  remove(name: string): Promise<void>
  /** Holds nested archives, which are deleted on close. */
  readonly spool: Spool
}
export interface StagedAccess {
  readonly size: number
  read(position: number, length: number): Promise<Uint8Array>
  close(): Promise<void>
}

/** Encrypts and decrypts with the account's key, using `crypto/frames.ts`. */
export interface StagingSeal {
  seal(name: string, bytes: AsyncIterable<Uint8Array>): AsyncIterable<Uint8Array>
  open(name: string, path: string): Promise<StagedAccess>
}

export function createStaging(directory: string, sealing: StagingSeal, newName: () => string): Staging {
  const pathOf = (name: string): string => join(directory, name)
  const remove = (name: string): Promise<void> => rm(pathOf(name), { force: true })

  async function put(
    bytes: AsyncIterable<Uint8Array>,
    onBytes?: (total: number) => void,
  ): Promise<{ name: string; size: number }> {
    const name = newName()
    let size = 0
    async function* counted(): AsyncGenerator<Uint8Array> {
      for await (const piece of bytes) {
        size += piece.length
        onBytes?.(size)
        yield piece
      }
    }
    await mkdir(directory, { recursive: true, mode: 0o700 })
    const file = await open(pathOf(name), 'wx', 0o600)
    try {
      for await (const piece of sealing.seal(name, counted())) await file.write(piece)
      await file.sync()
    } catch (error) {
      await file.close()
      await remove(name)
      throw error
    }
    await file.close()
    return { name, size }
  }

  return {
    put,
    open: (name) => sealing.open(name, pathOf(name)),
    remove,
    spool: {
      async create() {
        const { readable, writable } = new TransformStream<Uint8Array, Uint8Array>()
        const writer = writable.getWriter()
        // `done` reports any failure.
        const end = (): void => void writer.close().catch(() => {})
        const done = put(readable)
        done.catch(() => {})
        return {
          async write(piece) {
            await Promise.race([writer.write(Uint8Array.from(piece)).catch(() => done), done])
          },
          async finish() {
            end()
            const { name } = await done
            const access = await sealing.open(name, pathOf(name))
            return {
              size: access.size,
              read: (position, length) => access.read(position, length),
              close: async () => {
                await access.close()
                await remove(name)
              },
            }
          },
          async discard() {
            end()
            await done.then(
              ({ name }) => remove(name),
              () => {},
            )
          },
        }
      },
    },
  }
}

/** Deletes unreferenced staged files left by a crash. */
export async function sweep(directory: string, known: ReadonlySet<string>): Promise<void> {
  const names = await readdir(directory).catch(() => [])
  for (const name of names) if (!known.has(name)) await rm(join(directory, name), { force: true })
}
