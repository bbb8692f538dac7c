/** A share as one HTML file, and its import. */
import { Readable } from 'node:stream'
import { gunzipSync, gzipSync } from 'node:zlib'
import { DomUtils, parseDocument } from 'htmlparser2'
import { afterAll, expect, it } from 'vitest'
import { readShareFile } from '../../../node-core/library/share-file/index.ts'
import { agentSession, exportOf, image, richAnswer } from '../../kit/exports/share-samples.ts'
import { type SocialNode, socialNode } from '../../kit/nodes/social-node.ts'

const [ada, reader] = await Promise.all([socialNode({ handle: 'ada' }), socialNode()])
afterAll(() => Promise.all([ada.close(), reader.close()]))

async function importInto(node: SocialNode, name: string, bytes: Uint8Array | string) {
  const { id } = await node.client().upload('imports.upload', { name }, Readable.from([Buffer.from(bytes)]))
  await node.node.idle()
  return node.call('imports.report', { import: id })
}
const conversationsOf = async (node: SocialNode) => (await node.call('conversations.list', {})).items.map(({ id }) => id)

const hostile = '</script></style><script>alert(1)</script>'
const prompt = [image, { type: 'text', text: `Explain tides to me@private-mail.net ${hostile}` }]
await importInto(ada, 'export.zip', await exportOf('Tides', [prompt, richAnswer()]))
const items = await conversationsOf(ada)
const save = async (options = {}) => (await ada.call('shares.file', { items, ...options })).html
const dataBlock = /(?<=data-signature="[^"]*">)[^<]+/
const manifestOf = (html: string) => gunzipSync(Buffer.from(dataBlock.exec(html)?.[0] ?? '', 'base64')).toString()

it('saves a share as an HTML file with exactly the previewed content, and no scripts or external resources', async () => {
  const { content, digest } = await ada.call('shares.preview', { items })
  const html = await save({ digest })
  expect(readShareFile(html)).toMatchObject({ content, author: undefined, signer: undefined })
  expect(html + manifestOf(html)).not.toMatch(/private-mail|did:key/)
  const elements = DomUtils.findAll(() => true, parseDocument(await save({ title: `</title>${hostile}` })))
  expect(elements.filter(({ name }) => name === 'script').map(({ attribs }) => attribs['type'])).toEqual([
    'application/vnd.vivim.share',
  ])
  expect(elements.flatMap(({ attribs }) => attribs['src']?.slice(0, 14) ?? attribs['href'] ?? [])).toEqual(['data:image/png'])
  expect(html).toMatch(/content="default-src 'none'; img-src data:; style-src 'sha256-[^']+'; base-uri/)
  await expect(save({ digest: 'other' })).rejects.toMatchObject({ code: 'conflict' })
})

it('creates one conversation, with the verified author and the image, when a signed share file is imported twice', async () => {
  const html = await save({ withName: true })
  for (const copy of [html, html.replaceAll('\n', '\r\n')]) await importInto(reader, 'tides.html', copy)
  const [conversation, ...others] = await conversationsOf(reader)
  expect(others).toEqual([])
  const units = (await reader.call('conversations.units', { conversation: conversation ?? expect.unreachable() })).items
  expect(units.map(({ text }) => text).join()).toMatch(
    new RegExp(`Signature verified: ${ada.did}.*@ada.*Explain tides.*def tidal`, 's'),
  )
  expect(units.find(({ file }) => file)?.file).toMatchObject({ kind: 'image', blob: expect.any(String) })
  // A node without a profile can save a file too, but cannot sign it.
  const again = { items: await conversationsOf(reader) }
  expect(readShareFile((await reader.call('shares.file', again)).html)?.files).toEqual(readShareFile(html)?.files)
  await expect(reader.call('shares.file', { ...again, withName: true })).rejects.toMatchObject({ code: 'profile-needed' })
})

it('includes the author’s invite link and network addresses in a share’s HTML file only with the “withInvite” option', async () => {
  const html = await save({ withName: true })
  const signature = Buffer.from(/data-signature="([^"]+)/.exec(html)?.[1] ?? '', 'base64').toString('latin1')
  expect(html + manifestOf(html) + signature).not.toMatch(/127\.0\.0\.1|<a /)
  expect(await save({ withInvite: true })).toMatch(/<a href="[^"]+"[^>]*>Follow \w+ in VIVIM/)
})

it('rejects a share’s HTML file when its visible text, embedded data or signature was altered', async () => {
  const html = await save({ withName: true })
  expect(readShareFile(html)?.signer).toBe(ada.did)
  const signature = /data-signature="[^"]+"/
  const altered = [
    html.replace('spring tides', 'neap tides'),
    html.replace(dataBlock, gzipSync(manifestOf(html).replace('spring tides', 'neap tides')).toString('base64')),
    html.replace(signature, signature.exec(await save({ withName: true, comment: 'Other' }))?.[0] ?? ''),
    html.slice(0, -200),
    `${html}<p>More</p>`,
  ]
  expect(altered.map(readShareFile)).toEqual(altered.map(() => undefined))
  expect(JSON.stringify(await importInto(reader, 'a.html', altered[0] ?? ''))).toContain('changed or cut short')
})

it('leaves the title, text and author unreadable in a share’s HTML file when a passphrase is given', async () => {
  const { name, html } = await ada.call('shares.file', { items, passphrase: 'correct horse', withName: true })
  expect(name + html).not.toMatch(/Tides|spring tides|@ada/)
  expect(JSON.stringify(await importInto(reader, name, html))).toContain('Save an unencrypted copy')
})

it('writes an HTML file of under 150 kB for a shared conversation with 20 turns of code and maths', async () => {
  const turns = Array.from({ length: 20 }, (_, n) => [`Question ${n}`, richAnswer(n)]).flat()
  await importInto(ada, 'long.zip', await exportOf('Long', turns))
  const long = (await conversationsOf(ada)).filter((id) => !items.includes(id))
  expect(Buffer.byteLength(await save({ items: long, withName: true }))).toBeLessThan(150_000)
})

it('includes a subagent’s steps, redacted, in a share’s HTML file only when the share includes tool calls', async () => {
  const added = async (node: SocialNode, name: string, text: string) => {
    const before = await conversationsOf(node)
    await importInto(node, name, text)
    return (await conversationsOf(node)).filter((id) => !before.includes(id))
  }
  const source = { items: await added(ada, 'session.jsonl', agentSession), include: ['tools' as const] }
  const html = await save(source)
  const units = readShareFile(html)?.content.units ?? []
  expect(units.map(({ kind, step }) => (step ? `step ${kind}` : kind))).toEqual([
    ...['prose', 'tool-call', 'step tool-call', 'step tool-result', 'step prose', 'tool-result', 'prose'],
  ])
  expect(html + manifestOf(html)).not.toMatch(/private-mail|A private/)
  const call = DomUtils.findOne(
    (one) => one.name === 'details' && DomUtils.textContent(one).startsWith('Sub-agent'),
    parseDocument(html),
  )
  expect(DomUtils.textContent(call ?? []).match(/dryDays|Wet days/g)).toEqual(['dryDays', 'Wet days'])
  expect(await save({ items: source.items })).not.toContain('dryDays')

  const copy = { ...source, items: await added(reader, 'session.html', html) }
  const again = (await reader.call('shares.preview', copy)).content.units.slice(1)
  expect(again.map(({ text, step }) => [text, step])).toEqual(units.map(({ text, step }) => [text, step]))
})

it('does not add subagent steps that were imported after a share’s creation when the share’s comment is edited', async () => {
  await using bob = await socialNode({ handle: 'bob' })
  await importInto(bob, 'session.jsonl', agentSession.replaceAll(/^.*"helper".*\n/gm, ''))
  const source = { items: await conversationsOf(bob), include: ['tools' as const] }
  const { id: share } = await bob.call('shares.create', { ...source, draft: true })
  await importInto(bob, 'session.jsonl', agentSession)
  expect(JSON.stringify(await bob.call('shares.preview', source))).toContain('dryDays')
  await bob.call('shares.edit', { share, comment: 'Look' })
  const { content } = await bob.call('shares.get', { share })
  expect(content?.comment).toBe('Look')
  expect(JSON.stringify(content)).not.toContain('dryDays')
})
