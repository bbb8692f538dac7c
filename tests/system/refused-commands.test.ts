/** Commands that make several calls. If the node would refuse one of them, none is made. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { forTest } from '../kit/cleanup.ts'
import { deadEnd } from '../kit/network/dead-end.ts'
import { warmMachine } from '../kit/nodes/machine.ts'
import { userOn } from '../kit/nodes/process-node.ts'

it('leaves the settings and the profile as they were', async () => {
  const ada = forTest(await userOn(await warmMachine(), 'ada', [], { torOnly: true, torSocks: await deadEnd() }))
  const { machine } = ada
  const notPicture = join(machine.folder, 'notes.png')
  writeFileSync(notPicture, 'Not a picture')
  const state = async () => [readFileSync(join(machine.data, 'config.json'), 'utf8'), await ada.call('profile.get', {})]
  const before = await state()

  for (const [reason, ...words] of [
    ['Tor-only', 'connect', '--mail-relay', 'relay.invalid'],
    ['Tor-only', 'connect', '--no-mail'],
    ['Tor-only', 'connect'],
    ['no such offer', 'connect', 'help', '--friends', 'on', '--accept', ada.did],
    ['no such offer', 'connect', 'help', '--friends', 'on', '--decline', ada.did],
    ['PNG, JPEG or WebP', 'profile', 'set', '--name', 'Changed', '--avatar', notPicture],
  ]) {
    const { code, stderr } = await machine.vivim(words)
    expect([code, stderr], words.join(' ')).toEqual([expect.toSatisfy((exit) => exit > 0), expect.stringContaining(reason)])
    expect(await state(), words.join(' ')).toEqual(before)
  }
})
