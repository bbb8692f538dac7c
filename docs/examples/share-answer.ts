/** Searches the library, and shares the best passage with a circle. The client's methods come from the node's OpenAPI document. */
import { parseArgs } from 'node:util'
import { OpenAPIClientAxios } from 'openapi-client-axios'

const { values, positionals } = parseArgs({ allowPositionals: true, options: { send: { type: 'boolean' } } })
const [words, circleName] = positionals
const { VIVIM_TOKEN: token, VIVIM_URL: url = 'http://127.0.0.1:4747' } = process.env
if (!token || !words || !circleName) throw new Error('Usage: VIVIM_TOKEN=… node share-answer.ts WORDS CIRCLE [--send]')

const client = await new OpenAPIClientAxios({
  definition: `${url}/api/v1/openapi.json`,
  axiosConfigDefaults: { baseURL: url, headers: { authorization: `Bearer ${token}` }, validateStatus: null },
}).init()

async function call<Result>(operation: string, query: Record<string, string>, body?: object): Promise<Result> {
  const response = await client[operation]?.(query, body)
  if (!response || response.status >= 400) throw new Error(`${operation} failed: ${JSON.stringify(response?.data)}`)
  return response.data
}

const hits = await call<{ items: { unit?: string }[] }>('search.find', { q: words })
const unit = hits.items.find((hit) => hit.unit)?.unit
if (!unit) throw new Error('No passage has those words.')
const circles = await call<{ items: { id: string; name: string }[] }>('circles.list', {})
const circle = circles.items.find(({ name }) => name === circleName)
if (!circle) throw new Error('There is no circle of that name.')

const preview = await call<{ content: { units: { text: string }[] }; digest: string }>('shares.preview', {}, { items: [unit] })
console.log(preview.content.units.map(({ text }) => text).join('\n\n'))
if (values.send) {
  // With the digest, the node refuses to share anything but what the preview showed.
  const share = { items: [unit], digest: preview.digest, policy: { circles: [circle.id] } }
  console.log(`Shared as ${(await call<{ id: string }>('shares.create', {}, share)).id}`)
}
