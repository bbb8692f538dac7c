/** Records projects with each rule, stars, a reading position, a draft, a session that grew while watched, and a project's post. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import type { NodeClient } from '../../node-core/bin/client/client.ts'
import { HOUR } from '../../node-core/contract/durations.ts'
import { until } from '../kit/mail/nodes.ts'
import type { Machine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'
import { makeRepository } from '../kit/nodes/projects.ts'
import { claudeSession } from '../kit/social/sessions.ts'
import { readableTitles } from './agents-scenario.ts'
import { delivered, saveStore } from './scenario.ts'

/** The sessions name their folders, so the recording uses a path that says nothing about the machine. */
const WORK = '/tmp/vivim-compat-projects'

/** Reads what a user chose for their projects and conversations. Later versions may add fields. */
export async function projectsSnapshot({ call }: Pick<NodeClient, 'call'>) {
  const { items } = await call('conversations.list', {})
  return {
    conversations: items.map(({ id, title, projectId, private: isPrivate }) => ({ id, title, projectId, isPrivate })),
    projects: (await call('projects.list', {})).items,
    stars: (await call('stars.list', {})).items,
  }
}

export async function recordProjects(target: string, newMachine: () => Promise<Machine>): Promise<void> {
  mkdirSync(target)
  mkdirSync(WORK)
  using cleanup = new DisposableStack()
  cleanup.defer(() => rmSync(WORK, { recursive: true }))
  await using ada = await userOn(await newMachine(), 'ada')
  await using bo = await userOn(await newMachine(), 'bo')
  const { id: circle } = await ada.call('circles.create', { name: 'Shop team' })
  await delivered([ada, bo], ada.call('circles.invite', { circle, who: `bo@${bo.host}` }))
  await delivered([ada, bo], bo.call('circles.accept', { circle }))

  function work(name: string, prompt: string) {
    const cwd = makeRepository(join(WORK, name), `git@example.org:ada/${name}.git`)
    const session = claudeSession(WORK, { cwd, start: Date.now() - HOUR })
    const input = { file_path: join(cwd, 'main.ts'), old_string: 'one', new_string: 'two' }
    session.turn(prompt, `Finished: ${prompt}.`, { name: 'Edit', input, result: 'Done.' })
    return session
  }
  const growing = work('shop', 'Keep the cart')
  work('shop', 'Round the tax')
  work('shop', 'Skip this one')
  work('shop', 'Hide this one')
  work('old-shop', 'Before the rename')
  work('diary', 'Plan the surprise')
  work('garden', 'Move this one')
  await ada.call('watching.set', { path: join(WORK, '.claude/projects'), kind: 'sessions' })
  await until(async () => (await ada.call('conversations.list', {})).items.length === 7)
  const { items } = await ada.call('conversations.list', {})
  function titled(title: string) {
    const found = items.find((one) => one.title === title)
    if (!found?.projectId) throw new Error(`“${title}” is in no project.`)
    return { conversation: found.id, project: found.projectId }
  }
  for (const word of ['gooseberry', 'quince']) {
    growing.turn(`Add a ${word}`, `The ${word} is in the cart.`)
    await until(async () => (await ada.call('search.find', { q: word })).items.length > 0)
  }

  const { conversation, project: shop } = titled('Keep the cart')
  await ada.call('projects.merge', { project: titled('Before the rename').project, into: shop })
  await ada.call('projects.update', { project: shop, name: 'The shop', rule: 'offer', circle })
  await ada.call('projects.update', { project: titled('Plan the surprise').project, rule: 'private' })
  await ada.call('projects.set-private', { conversations: [titled('Hide this one').conversation], private: true })
  const { id: ideas } = await ada.call('projects.create', { name: 'Ideas' })
  await ada.call('projects.move', { conversations: [titled('Move this one').conversation], project: ideas })
  await ada.call('offers.skip', { conversations: [titled('Skip this one').conversation] })
  const shared = { items: [titled('Round the tax').conversation], policy: { circles: [circle] } }
  const { id: post } = await delivered([ada, bo], ada.call('shares.create', shared))

  const answer = (await ada.call('search.find', { q: '"quince is in"' })).items[0]?.message
  if (!answer) throw new Error('The answer was not found.')
  await ada.call('stars.add', { target: answer })
  await ada.call('positions.set', { conversation, index: 2, above: 40 })
  await ada.call('drafts.set', { place: post, text: 'An unsent reply' })
  const { token } = await ada.call('tokens.create', { name: 'Reader' })

  const made = {
    work: WORK,
    time: Date.now(),
    circle,
    post,
    shop,
    growing: { conversation, path: growing.path, work: await ada.call('conversations.work', { conversation }) },
    position: await ada.call('positions.get', { conversation }),
    offers: (await ada.call('offers.list', {})).items,
    token: { token, reads: await readableTitles(ada.origin, token, items) },
    shows: await projectsSnapshot(ada),
  }
  writeFileSync(join(target, 'made.json.gz'), gzipSync(JSON.stringify(made)))
  writeFileSync(join(target, 'phrase.txt'), `${(await ada.call('account.phrase', {})).phrase}\n`)
  await ada.machine.done(['backup', join(target, 'backup.vivim')])
  await Promise.all([ada.stop(), bo.stop()])
  saveStore(ada, join(target, 'ada.tar.gz'))
  saveStore(bo, join(target, 'bo.tar.gz'))
  execFileSync('tar', ['-czf', join(target, 'work.tar.gz'), '--numeric-owner', '-C', WORK, '.'])
}
