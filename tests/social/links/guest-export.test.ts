/** Guests' replies go only into the author's own files. */
import { buffer, text } from 'node:stream/consumers'
import { afterAll, expect, it } from 'vitest'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { circleOf } from '../../kit/social/feed.ts'
import { hostedAddress, linkHost } from '../../kit/social/link-host.ts'
import { opened, textOf } from '../../kit/store/exported.ts'

const [host, ada] = await Promise.all([linkHost(), socialNode({ handle: 'ada' })])
afterAll(() => Promise.all([ada.close(), host[Symbol.asyncDispose]()]))
const circle = await circleOf(ada, 'Travellers', [])

async function answered(reply: string) {
  const { id } = await ada.call('shares.create', { comment: 'Take the ferry', policy: { link: true, circles: [circle] } })
  const { link } = await ada.call('web-links.upload', { share: id, host: host.url })
  await host.commentOnPage(link, 'Kim', reply)
  host.documents.get(hostedAddress(link).id)?.comments.push({})
  await ada.call('web-links.check', { share: id })
  return { id, secret: hostedAddress(link).secret }
}
async function textsOf(archive: Uint8Array): Promise<string> {
  const { files } = await opened(Buffer.from(archive))
  return (await Promise.all(files.map(textOf))).join()
}
const post = await answered('Which pier?\n# Not a heading')

it('writes guests’ replies as plain text into the post’s Markdown file', async () => {
  const markdown = await text((await ada.client().download('export.post', { post: post.id })).bytes)
  expect(markdown).toMatch(
    /## Replies through the link\s+### Guest “Kim”.*> Which pier\?.*> \\# Not a heading.*could not be read: 1/s,
  )
})

it('has them in the export of everything, also for a revoked share, without the link’s key', async () => {
  await ada.call('shares.revoke', { share: (await answered('Too late')).id })
  const all = await textsOf(await buffer((await ada.client().download('export.get', {})).bytes))
  expect([all.includes('> Which pier?'), all.includes('Too late'), all.includes(post.secret)]).toEqual([true, true, false])
})

it('leaves guests’ replies out of a circle’s export', async () => {
  const all = await textsOf(await buffer((await ada.client().download('export.circle', { circle })).bytes))
  expect([all.includes('Take the ferry'), all.includes('Which pier')]).toEqual([true, false])
})

it('leaves guests’ replies out of a token’s exports', async () => {
  const { token } = await ada.call('tokens.create', { name: 'assistant', scopes: ['read', 'write', 'share'] })
  const read = (path: string) => fetch(`${ada.url}/api/v1/${path}`, { headers: { authorization: `Bearer ${token}` } })
  const markdown = await (await read(`feed/${post.id}/markdown`)).text()
  for (const all of [markdown, await textsOf(await (await read('export')).bytes())])
    expect([all.includes('Take the ferry'), all.includes('Which pier')]).toEqual([true, false])
})
