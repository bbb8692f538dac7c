/** Reads files and folders that may not exist. */
import { readdir, readFile, stat } from 'node:fs/promises'

export const isMissing = (error: unknown): boolean => error instanceof Error && 'code' in error && error.code === 'ENOENT'

/** Resolves to undefined if `work` fails because a file is missing. */
export const unlessMissing = <T>(work: Promise<T>): Promise<T | undefined> =>
  work.catch((error: unknown) => {
    if (!isMissing(error)) throw error
    return undefined
  })

export const readIfThere = (path: string): Promise<string | undefined> => unlessMissing(readFile(path, 'utf8'))

export const namesIn = async (folder: string): Promise<string[]> => (await unlessMissing(readdir(folder))) ?? []

/** File size in bytes, or undefined if the file is missing. */
export const fileSize = async (path: string): Promise<number | undefined> => (await unlessMissing(stat(path)))?.size

export const pathExists = async (path: string): Promise<boolean> => (await fileSize(path)) !== undefined

/** False also if `path` cannot be examined. */
export const isFolder = async (path: string): Promise<boolean> =>
  (await stat(path).catch(() => undefined))?.isDirectory() === true
