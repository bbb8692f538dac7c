/**
 * The running node writes its URL to a file next to its socket, so the CLI can build absolute links. The file is valid only
 * while the socket responds.
 */
import { readFile, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { makeFolder, replaceFile } from '../../adapters/durable-file.ts'

const fileIn = (dataDirectory: string): string => join(dataDirectory, 'run', 'address')

export async function writeAddress(dataDirectory: string, url: string): Promise<void> {
  await makeFolder(join(dataDirectory, 'run'))
  await replaceFile(fileIn(dataDirectory), Buffer.from(`${url}\n`))
}

/** Returns a URL such as `http://127.0.0.1:4747`, or undefined if none is recorded. */
export async function readAddress(dataDirectory: string): Promise<string | undefined> {
  const text = await readFile(fileIn(dataDirectory), 'utf8').catch(() => '')
  return /^https?:\/\/[\w.:[\]-]+$/.test(text.trim()) ? text.trim() : undefined
}

export const removeAddress = (dataDirectory: string): Promise<void> => rm(fileIn(dataDirectory), { force: true })
