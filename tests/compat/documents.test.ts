/** Documents, citations, highlights and pins from every release that recorded them. See `documents-scenario.ts`. */
// This file needs a process of its own, because it sets the date.
import { globSync, readFileSync } from 'node:fs'
import { beforeAll, describe, expect, it } from 'vitest'
import { openLinkPackage } from '../../node-core/contract/social/share-package.ts'
import type { SocialNode } from '../kit/nodes/social-node.ts'
import { recordedFriends } from './recorded-friends.ts'
import { socialSnapshot } from './snapshot.ts'

describe.for(globSync('*/documents', { cwd: import.meta.dirname }))('the stores of %s', (folder) => {
  const { fixture, made, start } = recordedFriends(folder)
  let ada: SocialNode
  let bo: SocialNode

  beforeAll(async () => {
    const friends = await start()
    ;({ ada, bo } = friends)
    return friends.close
  })

  it('shows the friend the same posts, highlights and pins', async () => {
    // 0.7.0 counted a message that only writes a document, which the library does not.
    const shown = JSON.parse(JSON.stringify(made.bo.shows), (key, value) =>
      key === 'extent' ? { ...value, messages: expect.any(Number) } : value,
    )
    expect(await socialSnapshot(bo)).toMatchObject(shown)
    const { pinned } = await bo.call('feed.circle', { circle: made.circle })
    expect(pinned.map(({ id }) => id)).toEqual([made.highlighted])
  })

  it('leaves the content of every sent share as it was', async () => {
    for (const { post, opened } of made.inputs)
      for (const node of [ada, bo]) expect(await node.call('posts.open', { post })).toEqual(opened)
  })

  it('keeps each note with its text', async () => {
    const { items } = await ada.call('notes.list', {})
    for (const { words } of made.notes) {
      const unit = items.find(({ text }) => text === `About ${words}`)?.target
      expect(JSON.stringify(await ada.call('units.get', { unit }))).toContain(words)
    }
  })

  const unitsOf = async (name: string) => {
    const { conversation } = made.inputs.find(({ file }: { file: string }) => file.includes(name))
    return (await ada.call('conversations.units', { conversation })).items
  }

  it.for([
    ['other-branch', 'I give up my plot in May. I will miss you all.'],
    ['canvas-edits', 'Hoses may run until dusk and must be coiled afterwards.'],
    ['failed-edit', 'Please shut the gate and leash your dog.'],
    ['claude-tags', 'Rain drums on the tin.'],
  ])('repairs the stored document of %s', async ([name, last]) => {
    const versions = async () => (await unitsOf(name)).flatMap(({ kind, text }) => (kind === 'artifact' ? text : []))
    await expect.poll(async () => (await versions()).at(-1)).toBe(last)
    expect((await versions()).join()).not.toMatch(/divorce|Hounds/)
  })

  it('opens the package of a link', async () => {
    const secret = new URL(made.link).hash.slice(1)
    const { content } = await openLinkPackage(made.linkPost, secret, readFileSync(fixture('share-package.bin')))
    expect(content.units.map(({ text }) => text).join()).toContain('nine sharp')
  })

  it('names a share with text from another branch until it is revoked', async () => {
    const named = async () =>
      (await ada.call('problems.list', { all: true })).items.filter(({ kind }) => kind === 'share-other-branch')
    // Only 0.7.0 shared such text.
    const letter = { subject: 'Letter to the committee', action: expect.stringContaining('vivim share list') }
    expect(await named()).toMatchObject(folder.startsWith('0.7.0') ? [letter] : [])
    const { post, conversation } = made.inputs.find(({ file }: { file: string }) => file.includes('other-branch'))
    await ada.call('shares.create', { items: [conversation], policy: { link: true } })
    await ada.call('shares.revoke', { share: post })
    expect(await named()).toEqual([])
  })
})
