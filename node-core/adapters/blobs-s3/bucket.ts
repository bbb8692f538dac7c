/** The S3 requests that the blob store needs. Errors: `unavailable` if the service fails or refuses, `cancelled`. */
import { AwsClient } from 'aws4fetch'
import { DomUtils, parseDocument } from 'htmlparser2'
import { throwIfCancelled, VivimError } from '../../contract/errors.ts'
import type { RandomAccess } from '../../crypto/frames.ts'

export interface BucketOptions {
  /** `https://host/bucket` or `https://bucket.host`. */
  readonly url: string
  readonly region: string
  readonly accessKeyId: string
  readonly secretAccessKey: string
  /** Objects per listing request. The default and maximum is 1,000. */
  readonly pageSize?: number
}

export type Bucket = ReturnType<typeof openBucket>

/** How long S3 accepts a request: for `seconds` after `from`, both by its own clock. */
export interface Validity {
  readonly from: Date
  readonly seconds: number
}

interface S3Request {
  readonly query?: Record<string, string>
  readonly headers?: Record<string, string>
  readonly body?: Uint8Array | string
  readonly signal?: AbortSignal | undefined
  /** Error statuses that the caller handles. */
  readonly expected?: readonly number[]
  /** Signs the URL instead of a header, as of this time. */
  readonly presignedAt?: Date
}

const PART_BYTES = 8 * 1024 * 1024
const MAX_PARTS = 10_000
const TIMEOUT_MS = 120_000

type Xml = Parameters<typeof DomUtils.getElementsByTagName>[1]
const textOf = (name: string, within: Xml): string => DomUtils.textContent(DomUtils.getElementsByTagName(name, within, true, 1))
const xmlOf = (bytes: Uint8Array): Xml => parseDocument(Buffer.from(bytes).toString(), { xmlMode: true })

export function openBucket({ url, pageSize = 1000, ...credentials }: BucketOptions) {
  const client = new AwsClient({ ...credentials, service: 's3', retries: 3 })
  const base = url.replace(/\/$/, '')

  async function send(method: string, key: string, request: S3Request = {}) {
    const { query, headers = {}, body, signal, expected = [], presignedAt } = request
    try {
      const response = await client.fetch(`${base}/${key}${query ? `?${new URLSearchParams(query)}` : ''}`, {
        method,
        headers,
        body: (body as Uint8Array<ArrayBuffer> | string | undefined) ?? null,
        redirect: 'manual',
        aws: presignedAt ? { signQuery: true, datetime: presignedAt.toISOString().replaceAll(/[:-]|\.\d+/g, '') } : {},
        signal: AbortSignal.any([AbortSignal.timeout(TIMEOUT_MS), ...(signal ? [signal] : [])]),
      })
      const bytes = new Uint8Array(await response.arrayBuffer())
      if (response.ok || expected.includes(response.status)) return { status: response.status, headers: response.headers, bytes }
      throw new Error(`S3 answered ${method} with ${response.status} ${textOf('Code', xmlOf(bytes))}`)
    } catch (cause) {
      throwIfCancelled(signal)
      throw new VivimError('unavailable', 'The file store cannot be reached.', { cause })
    }
  }

  async function putInParts(key: string, source: RandomAccess, signal: AbortSignal | undefined): Promise<void> {
    const uploadId = textOf('UploadId', xmlOf((await send('POST', key, { query: { uploads: '' }, signal })).bytes))
    const partBytes = Math.max(PART_BYTES, Math.ceil(source.size / MAX_PARTS))
    try {
      let parts = ''
      for (let number = 1; (number - 1) * partBytes < source.size; number++) {
        const body = await source.read((number - 1) * partBytes, partBytes)
        const { headers } = await send('PUT', key, { query: { partNumber: String(number), uploadId }, body, signal })
        parts += `<Part><PartNumber>${number}</PartNumber><ETag>${headers.get('etag')}</ETag></Part>`
      }
      const body = `<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>`
      const { bytes } = await send('POST', key, { query: { uploadId }, body, signal })
      // S3 can report a failure of this request in the body of a 200 response.
      const failure = textOf('Code', xmlOf(bytes))
      if (failure) throw new VivimError('unavailable', 'The file store rejected the upload.', { cause: new Error(failure) })
    } catch (error) {
      await send('DELETE', key, { query: { uploadId } }).catch(() => undefined)
      throw error
    }
  }

  return {
    /** The object appears whole or not at all. */
    async put(key: string, source: RandomAccess, signal?: AbortSignal): Promise<void> {
      if (source.size > PART_BYTES) await putInParts(key, source, signal)
      else await send('PUT', key, { body: await source.read(0, source.size), signal })
    },
    async stat(key: string): Promise<{ size: number; modified: number } | undefined> {
      const { status, headers } = await send('HEAD', key, { expected: [404] })
      if (status === 404) return undefined
      return { size: Number(headers.get('content-length')), modified: Date.parse(headers.get('last-modified') ?? '') }
    },
    /** Up to `length` bytes, with the whole object's size and version. Undefined if there is no such object. */
    async get(key: string, start: number, length: number, signal?: AbortSignal) {
      const range = `bytes=${start}-${start + length - 1}`
      const { status, headers, bytes } = await send('GET', key, { headers: { range }, signal, expected: [404, 416] })
      if (status === 404) return undefined
      const size = Number(headers.get('content-range')?.split('/')[1] ?? bytes.length)
      const content = status === 416 ? new Uint8Array(0) : status === 206 ? bytes : bytes.subarray(start, start + length)
      return { bytes: content, size, version: headers.get('etag') }
    },
    /** The service's time, rounded down to a second, from its answer about `key`. */
    async now(key: string): Promise<Date> {
      const now = new Date((await send('HEAD', key, { expected: [404] })).headers.get('date') ?? '')
      if (Number.isNaN(now.getTime())) throw new VivimError('unavailable', 'The file store’s answer has no Date header.')
      return now
    },
    async delete(key: string, validity?: Validity): Promise<void> {
      const limit = validity && { presignedAt: validity.from, query: { 'X-Amz-Expires': String(validity.seconds) } }
      await send('DELETE', key, { expected: [404], ...limit })
    },
    async *list(prefix: string): AsyncGenerator<{ key: string; size: number; modified: number }> {
      for (let next: Record<string, string> | undefined = {}; next;) {
        const query: Record<string, string> = { 'list-type': '2', 'max-keys': String(pageSize), prefix, ...next }
        const page = xmlOf((await send('GET', '', { query })).bytes)
        for (const entry of DomUtils.getElementsByTagName('Contents', page))
          yield {
            key: textOf('Key', entry),
            size: Number(textOf('Size', entry)),
            modified: Date.parse(textOf('LastModified', entry)),
          }
        const token = textOf('NextContinuationToken', page)
        next = textOf('IsTruncated', page) === 'true' && token ? { 'continuation-token': token } : undefined
      }
    },
  }
}
