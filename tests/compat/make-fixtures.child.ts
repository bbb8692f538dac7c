/**
 * Writes the compatibility fixtures of a release. Run it once, in a built checkout of that release:
 * `node tests/compat/make-fixtures.child.ts tests/compat/VERSION`. The account is a throwaway one.
 */

import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdir, writeFile } from 'node:fs/promises'
import { get } from 'node:http'
import { join, resolve } from 'node:path'
import { text } from 'node:stream/consumers'
import { gzipSync } from 'node:zlib'
import { newMachine } from '../kit/product.ts'
import { socketOf } from '../kit/socket-of.ts'
import { zipOf } from '../kit/zip.ts'
import { snapshot } from './snapshot.ts'

const target = resolve(process.argv[2] ?? '.')
await mkdir(target, { recursive: true })
await using machine = await newMachine()
const json = async (...args: string[]) => (await machine.done([...args, '--json'])).json()

const message = (id: string, parent: string | null, role: string, ...parts: unknown[]) => ({
  id,
  parent,
  message: { id, author: { role }, create_time: 1_750_000_000, content: { content_type: 'multimodal_text', parts } },
})
const photo = { content_type: 'image_asset_pointer', asset_pointer: 'file-service://file-abc123' }
const mapping = {
  a: message('a', null, 'user', photo, 'Why is my sourdough flat?'),
  b: message('b', 'a', 'assistant', 'It proofed too long.\n\n```\n4 hours at 24 °C\n```'),
}
const input = join(machine.folder, 'chatgpt.zip')
await writeFile(
  input,
  await zipOf({
    'conversations.json': JSON.stringify([
      { id: 'bread', title: 'Flat bread', create_time: 1_750_000_000, current_node: 'b', mapping },
    ]),
    'file-abc123-loaf.png': 'the bytes of a photo',
  }),
)

await machine.done(['config', 'set', 'deviceName', 'Fixture'])
const node = await machine.serve()
await json('import', input)
const [{ id }] = (await json('list')).items
await json('tag', id, 'baking')
await json('note', id, 'Try a colder kitchen.')
await json('capture', 'Grüße aus 東京', '--title', 'Greeting', '--tag', 'travel')
await json('delete', (await json('capture', 'Deleted text')).id, '--yes')
await json('backup', join(target, 'backup.vivim'))
await json('export', join(target, 'export.zip'))
const [response] = await once(get({ socketPath: socketOf(machine), path: '/api/v1/account/phrase' }), 'response')
await writeFile(join(target, 'phrase.txt'), `${JSON.parse(await text(response)).phrase}\n`)
await writeFile(join(target, 'content.json'), JSON.stringify(await snapshot(machine), null, 2))
await writeFile(join(target, 'openapi.json.gz'), gzipSync(await (await fetch(`${node.origin}/api/v1/openapi.json`)).text()))
await node.stop()
execFileSync('tar', ['-czf', join(target, 'store.tar.gz'), '-C', machine.data, '.'])
