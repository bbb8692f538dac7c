/** Shares and branches that a release stored, under today's restrictions. See `restrictions-scenario.ts`. */
// This file needs a process of its own, because it sets the date.
import { globSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { testFolder } from '../kit/cleanup.ts'
import type { SocialNode } from '../kit/nodes/social-node.ts'
import { importFile } from '../kit/social/sessions.ts'
import { recordedFriends } from './recorded-friends.ts'

describe.for(globSync('*/restrictions', { cwd: import.meta.dirname }))('the stores of %s', (folder) => {
  const { made, start } = recordedFriends(folder)
  let ada: SocialNode

  beforeAll(async () => {
    const friends = await start()
    ada = friends.ada
    return friends.close
  })

  it('finds a stored branch of ChatGPT at the next import', async () => {
    const path = join(testFolder(), 'swarms.json')
    writeFileSync(path, made.exports.branch)
    await importFile(ada, path)
    const { conversations } = await ada.call('conversations.remains', { conversations: [made.original] })
    expect(conversations).toMatchObject([{ id: made.branch }])
  })

  it('shows no more of a share when it is built again from a part of its conversation', async () => {
    const [first] = (await ada.call('conversations.units', { conversation: made.original })).items
    await ada.call('shares.edit', { share: made.hidden.id, omit: [first.message] })
    const { content } = await ada.call('shares.get', { share: made.hidden.id })
    expect(content?.units.map(({ text }) => text)).toEqual(made.hidden.content.units.slice(1).map(({ text }) => text))
  })

  it('withholds a scheduled share once its conversation is private', async () => {
    const waitsFor = async () => (await ada.call('shares.get', { share: made.scheduled })).waitsFor
    expect(await waitsFor()).toBeUndefined()
    await ada.call('projects.set-private', { conversations: [made.original], private: true })
    expect(await waitsFor()).toBe('private')
  })
})
