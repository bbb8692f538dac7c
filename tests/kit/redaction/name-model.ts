/** The name model's published files, and a hub on loopback that serves files as Hugging Face does. */
import { once } from 'node:events'
import { createReadStream } from 'node:fs'
import { mkdir } from 'node:fs/promises'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { basename, join } from 'node:path'
import { pipeline } from 'node:stream'
import { HUB_PATH, sizeOf, vocabulary, weights } from '../../../node-core/social/redaction/model/files.ts'

export const publishedModel = join(import.meta.dirname, '../../../node_modules/.cache/vivim/name-model')

/** Downloads the files once, with the product's own client, and only if CI=true. */
export async function nameModelMissing(): Promise<string | undefined> {
  if ((await sizeOf(publishedModel, weights)) === weights.bytes) return undefined
  if (process.env['CI'] !== 'true') return 'the name model (261 MB) is downloaded only with CI=true'
  const { download } = await import('../../../node-core/social/redaction/model/download.ts')
  const { createOutbound } = await import('../../../node-core/app/network/outbound.ts')
  const { createProxies } = await import('../../../node-core/adapters/web/proxies.ts')
  const { readConfig } = await import('../../../node-core/config/config.ts')
  await mkdir(publishedModel, { recursive: true })
  const config = readConfig({ data: publishedModel })
  const web = createOutbound(config, createProxies(config), () => null).hubClient()
  const options = {
    web,
    base: config.modelsHub + HUB_PATH,
    folder: publishedModel,
    signal: AbortSignal.timeout(300_000),
    onProgress() {},
  }
  try {
    for (const file of [vocabulary, weights]) await download(file, options)
    return undefined
  } catch (error) {
    return String(error)
  } finally {
    web.close()
  }
}

/** Redirects each request to another host name, which serves a range of a file in `folder`. */
export async function mockHub(folder: string) {
  /** Where each range that was served began. */
  const starts: number[] = []
  const options = { failsFrom: Infinity, redirectsTo: '' }
  const server = createServer(({ url = '', headers }, response) => {
    const [start = 0, end] = headers.range?.match(/\d+/g)?.map(Number) ?? []
    if (!url.startsWith('/cdn/'))
      return void response.writeHead(302, { location: `${options.redirectsTo}/cdn/${basename(url)}` }).end()
    if (start >= options.failsFrom) return void response.writeHead(503).end()
    starts.push(start)
    pipeline(createReadStream(join(folder, basename(url)), { start, end }), response.writeHead(206), () => {})
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  options.redirectsTo = `http://localhost:${port}`
  return { url: `http://127.0.0.1:${port}`, starts, options, [Symbol.dispose]: () => server.close().closeAllConnections() }
}
