/** Downloads a conversation's files, within the limits of one capture. */
import { type CapturedFile, captureLimits } from '../../node-core/contract/capture.ts'
import { type Refusal, refusalIn, SiteError } from './refusals.ts'

export interface FileLink {
  pointer: string
  url: string
}
/** `url` is a function if finding the file's address takes a request. That function may throw `SiteError`. */
export interface SiteFile {
  pointer: string
  url: string | (() => Promise<string | undefined>)
}

export interface Downloads {
  /** The files that the browser refused to fetch from here. */
  blocked: FileLink[]
  /** What ended the downloads early. */
  refusal?: Refusal | undefined
}

const base64Of = (blob: Blob): Promise<string> =>
  new Promise((resolve, reject) => {
    const reader = new FileReader()
    reader.onload = () => resolve(String(reader.result).replace(/^.*?;base64,/, ''))
    reader.onerror = () => reject(reader.error)
    reader.readAsDataURL(blob)
  })

/** Adds the files to `into`, one at a time. */
export async function downloadFiles(files: readonly SiteFile[], into: CapturedFile[]): Promise<Downloads> {
  const blocked: FileLink[] = []
  let room = captureLimits.fileBytes - into.reduce((sum, { base64 }) => sum + base64.length * 0.75, 0)
  for (const { pointer, url: given } of files.slice(0, captureLimits.files - into.length)) {
    let url: string | undefined
    try {
      url = typeof given === 'string' ? given : await given()
      if (!url) continue
      const response = await fetch(url, { credentials: 'include' })
      const refusal = refusalIn(response)
      if (refusal) return { blocked, refusal }
      if (!response.ok || Number(response.headers.get('content-length')) > room) {
        await response.body?.cancel()
        continue
      }
      const blob = await response.blob()
      if (blob.size > room) continue
      room -= blob.size
      into.push({ pointer, mime: blob.type.split(';')[0] ?? '', base64: await base64Of(blob) })
    } catch (error) {
      if (error instanceof SiteError && error.refusal) return { blocked, refusal: error.refusal }
      if (url) blocked.push({ pointer, url })
    }
  }
  return { blocked }
}
