/** Records a post with parts, edited and pinned replies, several audiences, saved copies, uploads and a retry key. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import type { Machine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { imported } from './copies-scenario.ts'
import { chatOf } from './restrictions-scenario.ts'
import { delivered, saveStore } from './scenario.ts'
import { socialSnapshot } from './snapshot.ts'

export async function recordCollections(target: string, newMachine: () => Promise<Machine>): Promise<void> {
  mkdirSync(target)
  await using ada = await userOn(await newMachine(), 'ada')
  await using bo = await userOn(await newMachine(), 'bo')
  await using cy = await userOn(await newMachine(), 'cy')
  const done = <T>(action: Promise<T>): Promise<T> => delivered([ada, bo, cy], action)
  const { id: circle } = await ada.call('circles.create', { name: 'Growers' })
  const { id: secondCircle } = await ada.call('circles.create', { name: 'Cooks' })
  for (const friend of [bo, cy]) {
    await done(friend.call('people.follow', { who: await ada.invite() }))
    await done(ada.call('people.follow', { who: await friend.invite() }))
    for (const joined of [circle, secondCircle]) {
      await done(ada.call('circles.invite', { circle: joined, who: friend.did }))
      await done(friend.call('circles.accept', { circle: joined }))
    }
  }
  const about = (word: string): string => chatOf(word, [`When do ${word} ripen at 12 Orchard Lane?`, `Pick ${word} in autumn.`])
  const chat = (word: string) => imported(ada, `${word}.json`, about(word))
  const inCircle = { circles: [circle] }

  const items = [await chat('pears'), await chat('plums')]
  const described = (await ada.call('shares.describe-parts', { items })).items
  const headings = described.map(({ item, heading, from }) => ({ items: [item], text: heading, ...(from && { from }) }))
  const request = { items, headings, policy: inCircle, key: crypto.randomUUID() }
  const parts = (await done(ada.call('shares.create', request))).id
  const edited = (await done(bo.call('feed.reply', { id: parts, text: 'Mine ripen in June' }))).id
  await done(bo.call('feed.edit-reply', { id: edited, text: 'Mine ripen in July' }))
  const pinned = (await done(cy.call('feed.reply', { id: parts, text: 'We pick on Saturday' }))).id
  await done(ada.call('feed.pin-reply', { id: pinned }))

  const policy = { circles: [circle, secondCircle], people: [bo.did] }
  const several = (await done(ada.call('shares.create', { items: [await chat('figs')], policy }))).id
  await done(bo.call('feed.reply', { id: several, text: 'A reply to several audiences' }))

  async function savedByBo(word: string, policy: object) {
    const post = (await done(ada.call('shares.create', { items: [await chat(word)], policy }))).id
    return { word, post, copy: (await bo.call('feed.save', { id: post })).id }
  }
  const saved = {
    circle: await savedByBo('quinces', inCircle),
    exceptCy: await savedByBo('medlars', { ...inCircle, except: [cy.did] }),
  }
  const sharedCopy = (await done(bo.call('shares.create', { items: [saved.circle.copy], policy: inCircle }))).id

  const { token } = await ada.call('tokens.create', { name: 'Build server', scopes: ['upload'] })
  async function uploaded(word: string) {
    const headers = { authorization: `Bearer ${token}` }
    const response = await fetch(`${ada.origin}/api/v1/uploads?name=conversations.json`, {
      method: 'POST',
      headers,
      body: about(word),
    })
    if (!response.ok) throw new Error(await response.text())
    const found = (await ada.call('conversations.list', {})).items.find(({ title }) => title === `About ${word}`)
    if (!found) throw new Error(`The upload about ${word} is not listed.`)
    return { word, id: found.id, export: about(word) }
  }
  const uploads = { open: await uploaded('cherries'), private: await uploaded('damsons') }
  await ada.call('projects.set-private', { conversations: [uploads.private.id], private: true })

  const made = {
    circle,
    secondCircle,
    parts: { id: parts, request, edited, pinned },
    several: { id: several, policy },
    saved,
    sharedCopy,
    token,
    uploads,
    ada: { did: ada.did, origin: ada.origin },
    bo: { did: bo.did, origin: bo.origin, shows: await socialSnapshot(bo) },
    cy: { did: cy.did, origin: cy.origin },
    time: Date.now(),
  }
  writeFileSync(join(target, 'made.json.gz'), gzipSync(JSON.stringify(made)))
  writeFileSync(join(target, 'phrase.txt'), `${(await ada.call('account.phrase', {})).phrase}\n`)
  await ada.machine.done(['backup', join(target, 'backup.vivim')])
  await Promise.all([ada.stop(), bo.stop(), cy.stop()])
  for (const [name, node] of Object.entries({ ada, bo, cy })) saveStore(node, join(target, `${name}.tar.gz`))
}
