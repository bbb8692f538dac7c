/** Downloads a conversation's files, within the limits of one capture. */
import { type CapturedFile, captureLimits } from '../../node-core/contract/capture.ts'

export interface FileLink {
  pointer: string
  url: string
}

export interface Downloads {
  /** The files that the browser refused to fetch from here. */
  blocked: FileLink[]
  /** Whether a bot challenge or a rate limit ended the downloads. */
  challenged: boolean
}

export const isChallenge = ({ status, headers }: Response): boolean =>
  status === 429 || headers.has('cf-mitigated') || headers.has('x-amzn-waf-action')

const base64Of = (blob: Blob): Promise<string> =>
  new Promise((resolve, reject) => {
    const reader = new FileReader()
    reader.onload = () => resolve(String(reader.result).replace(/^.*?;base64,/, ''))
    reader.onerror = () => reject(reader.error)
    reader.readAsDataURL(blob)
  })

/** Adds the files to `into`, one at a time. */
export async function downloadFiles(links: readonly FileLink[], into: CapturedFile[]): Promise<Downloads> {
  const blocked: FileLink[] = []
  let room = captureLimits.fileBytes - into.reduce((sum, { base64 }) => sum + base64.length * 0.75, 0)
  for (const link of links.slice(0, captureLimits.files - into.length)) {
    try {
      const response = await fetch(link.url, { credentials: 'include' })
      if (isChallenge(response)) return { blocked, challenged: true }
      if (!response.ok || Number(response.headers.get('content-length')) > room) {
        await response.body?.cancel()
        continue
      }
      const blob = await response.blob()
      if (blob.size > room) continue
      room -= blob.size
      into.push({ pointer: link.pointer, mime: blob.type.split(';')[0] ?? '', base64: await base64Of(blob) })
    } catch {
      blocked.push(link)
    }
  }
  return { blocked, challenged: false }
}
