/** The models' published files, and a hub on loopback that serves files as Hugging Face does. */
import { once } from 'node:events'
import { createReadStream } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { basename, join } from 'node:path'
import { pipeline } from 'node:stream'
import type { ModelId } from '../../node-core/contract/api/models.ts'
import { modelFiles, sizeOf } from '../../node-core/library/models/files.ts'

/** `resources/scripts/ci-debian.sh` downloads the files. The product checks their hashes when a test installs them. */
export const publishedModels = { names: '/opt/vivim-tools/name-model', search: '/opt/vivim-tools/search-model' }

export async function modelMissing(model: ModelId): Promise<string | undefined> {
  for (const file of Object.values(modelFiles[model].published))
    if ((await sizeOf(publishedModels[model], file)) !== file.bytes) return `${file.name} is not in ${publishedModels[model]}`
  return undefined
}

/** Redirects each request to another host name, which serves a range of a file in `folder`. */
export async function mockHub(folder: string) {
  /** Where each range that was served began. */
  const starts: number[] = []
  /** Each request for a range takes the first of `faults`: a status, a connection that ends early, or none. */
  const options = { failsFrom: Infinity, redirectsTo: '', faults: [] as (number | 'cut' | undefined)[] }
  const server = createServer(({ url = '', headers }, response) => {
    const [start = 0, end] = headers.range?.match(/\d+/g)?.map(Number) ?? []
    if (!url.startsWith('/cdn/'))
      return void response.writeHead(302, { location: `${options.redirectsTo}/cdn/${basename(url)}` }).end()
    if (start >= options.failsFrom) return void response.writeHead(503).end()
    const fault = options.faults.shift()
    if (fault === 'cut') return void response.writeHead(206, { 'content-length': 100 }).write('x', () => response.destroy())
    if (fault) return void response.writeHead(fault).end()
    starts.push(start)
    pipeline(createReadStream(join(folder, basename(url)), { start, end }), response.writeHead(206), () => {})
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  options.redirectsTo = `http://localhost:${port}`
  return { url: `http://127.0.0.1:${port}`, starts, options, [Symbol.dispose]: () => server.close().closeAllConnections() }
}
