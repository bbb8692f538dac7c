/** Saves a response to a file, streaming if the browser supports it. */

/** The part of the File System Access interface that is used; not every browser has it. */
interface Saver {
  showSaveFilePicker(options: { suggestedName: string }): Promise<{ createWritable(): Promise<WritableStream<Uint8Array>> }>
}
/**
 * Never used in the desktop app, which has the `vivim` bridge. Electron's picker empties the chosen file, and the app's
 * permission policy then denies the write. A download shows the same dialog and replaces the file only when complete.
 */
const saverOf = (host: object): Saver | undefined =>
  'showSaveFilePicker' in host && !('vivim' in host) ? (host as Saver) : undefined

export interface SaveOptions {
  readonly signal: AbortSignal
  /** Reports bytes received and the total, if known. */
  readonly onProgress?: (bytes: number, total: number | undefined) => void
}

/**
 * Prompts for a location and streams the download there. Without a save picker, buffers it and downloads it under the node's
 * file name. Returns false if cancelled.
 * @param suggested the default name in the picker
 */
export async function saveFile(
  suggested: string,
  download: (signal: AbortSignal) => Promise<Response>,
  { signal, onProgress }: SaveOptions,
): Promise<boolean> {
  const target = await chosenTarget(suggested)
  if (target === 'cancelled') return false
  const response = await download(signal)
  const total = Number(response.headers.get('content-length')) || undefined
  let bytes = 0
  const counting = new TransformStream<Uint8Array, Uint8Array>({
    transform(piece, controller) {
      bytes += piece.length
      onProgress?.(bytes, total)
      controller.enqueue(piece)
    },
  })
  const body = (response.body ?? new Blob().stream()).pipeThrough(counting)
  if (target) {
    // The file is committed only when fully written.
    await body.pipeTo(await target.createWritable(), { signal })
    return true
  }
  downloadBlob(await new Response(body).blob(), parseFileName(response.headers.get('content-disposition')) ?? suggested)
  return true
}

/** Downloads a blob. */
export function downloadBlob(blob: Blob, name: string): void {
  const address = URL.createObjectURL(blob)
  const link = document.createElement('a')
  link.href = address
  link.download = name
  link.click()
  // A download that has started no longer needs the URL.
  setTimeout(() => URL.revokeObjectURL(address), 60_000)
}

type Target = Awaited<ReturnType<Saver['showSaveFilePicker']>>

async function chosenTarget(suggestedName: string): Promise<Target | 'cancelled' | undefined> {
  try {
    return await saverOf(window)?.showSaveFilePicker({ suggestedName })
  } catch (error) {
    if (error instanceof DOMException && error.name === 'AbortError') return 'cancelled'
    // The picker is blocked. Use a normal download.
    return undefined
  }
}

/** The file name from Content-Disposition (RFC 6266). */
export function parseFileName(disposition: string | null): string | undefined {
  const whole = /filename\*=UTF-8''([^;]+)/i.exec(disposition ?? '')?.[1]
  try {
    if (whole) return decodeURIComponent(whole)
  } catch {
    // Invalid encoding. Use the plain `filename`.
  }
  return /filename="([^"]+)"/i.exec(disposition ?? '')?.[1]
}
