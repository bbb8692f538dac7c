/** Checks the format and the imitation of PrivateBin with pbincli, an independent client. */
import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { decryptMessage } from '../../../node-core/contract/social/links/cipher.ts'
import { privateBin } from '../../../node-core/contract/social/links/privatebin.ts'
import { testFolder } from '../../kit/cleanup.ts'
import { socialNode } from '../../kit/nodes/social-node.ts'
import { findProgram } from '../../kit/programs.ts'
import { requires } from '../../kit/requires.ts'
import { addressOf, guestDeps, linkHost } from '../../kit/social/link-host.ts'

it('exchanges documents with pbincli', async (context) => {
  await requires(context, 'pbincli')
  await using host = await linkHost()
  await using ada = await socialNode({ handle: 'ada' })
  const cwd = testFolder()
  const env = { HOME: cwd, PATH: process.env['PATH'] }
  // Without --server, pbincli would use a public host.
  const pbincli = async (command: string, ...words: string[]) =>
    (await promisify(execFile)(findProgram('pbincli') ?? '', [command, '--server', host.url, ...words], { cwd, env })).stdout

  const { id: share } = await ada.call('shares.create', { comment: 'Grüße 👋', policy: { link: true } })
  const { link } = await ada.call('web-links.upload', { share, host: host.url })
  await pbincli('get', link ?? '')
  expect(await readFile(join(cwd, `paste-${addressOf(link).id}.txt`), 'utf8')).toContain('Grüße 👋')

  const printed = await pbincli('send', '--text', 'From Python', '--expire', '1hour')
  const sent = addressOf(printed)
  const bin = privateBin(guestDeps.send, host.url)
  const document = await bin.read(sent.id)
  if (!document || sent.kind !== 'hosted') throw new Error(printed)
  expect(document.meta.time_to_live).toBeCloseTo(3600, -2)
  expect(await decryptMessage(sent.secret, document, z.unknown(), 1000)).toEqual({ paste: 'From Python' })
  await pbincli('delete', `pasteid=${sent.id}&deletetoken=${host.documents.get(sent.id)?.token}`)
  expect(await bin.read(sent.id)).toBeUndefined()
})
