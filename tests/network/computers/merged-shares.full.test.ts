/** Two computers change the content of one post without knowing of each other. Time is simulated. */
import { afterAll, expect, it } from 'vitest'
import { conversation, raw } from '../../kit/exports/chatgpt.ts'
import { importFile } from '../../readers/world.ts'
import { prepareComputers, startComputerWorld } from '../simulator/computer-world.ts'
import { copyContent } from '../simulator/own-computers.ts'

const prepared = await prepareComputers()
afterAll(() => prepared[Symbol.dispose]())

function imported(machine, ...texts: string[]) {
  const messages = texts.map((text, at) =>
    raw(`m${at}`, { content_type: 'text', parts: [text] }, { author: { role: at % 2 ? 'assistant' : 'user' } }),
  )
  const chat = conversation(messages, { id: texts[0], conversation_id: texts[0], title: texts[0] })
  return importFile(machine, 'conversations.json', Buffer.from(JSON.stringify([chat])))
}

/** Returns what Bo reads, and the kinds of the desktop's problems. */
async function merged(onLaptop, onDesktop) {
  await using world = startComputerWorld(prepared.images)
  const [desktop, laptop, bo] = world.machines
  const settle = async () => {
    for (const pause of [1000, 11_000, 60_000, 60_000]) await world.wait(pause)
  }
  await world.start(desktop, laptop, bo)
  const chat = await imported(desktop, 'Is Orchard Lane damp?', 'Look behind the wardrobe.', 'What helps?', 'Open a window.')
  const part = await imported(desktop, 'Why does it rain?', 'Clouds cool down.')
  const { id: share } = await desktop.call('shares.create', { items: [chat], policy: { people: [bo.did] } })
  await settle()
  await copyContent(desktop, laptop)
  const units = (await desktop.call('conversations.units', { conversation: chat })).items.map(({ id }) => id)
  world.offline.add(laptop)
  await onLaptop(laptop.call, { share, units, part })
  await world.wait(1000)
  await onDesktop(desktop.call, { share, units, part })
  await settle()
  world.offline.delete(laptop)
  await laptop.stop()
  await world.start(laptop)
  await settle()
  const problems = (await desktop.call('problems.list', {})).items.map(({ kind }) => kind)
  return { text: JSON.stringify(await bo.call('posts.open', { post: share })), problems }
}

it('lists a problem when a correction and a new part cancel each other', async () => {
  const { text, problems } = await merged(
    async (call, { share, units }) => {
      await call('units.edit', { unit: units[0], text: 'Is my old flat very damp?' })
      await call('shares.update', { share, replace: true })
    },
    (call, { share, part }) => call('shares.update', { share, add: [{ items: [part], text: 'Rain' }] }),
  )
  expect(text).toContain('Open a window.')
  expect(text).not.toContain('Orchard')
  expect(problems).toContain('share-merged')
})

it('lists no problem for text that one of the computers left out', async () => {
  const { text, problems } = await merged(
    (call, { share, units }) => call('shares.edit', { share, omit: [units[1]] }),
    (call, { share, units }) => call('shares.edit', { share, omit: [units[3]] }),
  )
  expect(text).toContain('What helps?')
  expect(text).not.toMatch(/wardrobe|window/)
  expect(problems).not.toContain('share-merged')
})
