/** `vivim blame`, from a file on disk to the session that wrote it. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type Machine, warmMachine } from '../kit/nodes/machine.ts'
import { makeRepository } from '../kit/nodes/projects.ts'
import { claudeSession } from '../kit/social/sessions.ts'
import { cartFix } from '../kit/social/steps.ts'

let machine: Machine
let file: string
beforeAll(async () => {
  machine = await warmMachine()
  const home = join(machine.folder, 'home')
  const cwd = makeRepository(join(home, 'shop'), 'git@git.example.org:acme/shop.git')
  file = join(cwd, 'src', 'cart.ts')
  mkdirSync(join(cwd, 'src'))
  writeFileSync(file, 'const writtenByHand = shippingCostFor(country)\n  sum += item?.price ?? missingPriceInCents;\n}\n')
  const session = claudeSession(home, { cwd })
  session.turn('Fix the cart', 'The sum skips holes.', ...cartFix(cwd))
  await machine.serve()
  await machine.done(['import', session.path])
}, 120_000)
afterAll(() => machine[Symbol.asyncDispose]())

it('prints the prompt, the explanation and a link for a line', async () => {
  expect((await machine.done(['blame', `${file}:2`])).stdout).toMatch(
    /Asked: Fix the cart\s+Why: .*skip holes.*vivim:\/\/open\//s,
  )
})

it('gives a range as JSON, with the file’s line numbers', async () => {
  const { stdout } = await machine.done(['blame', `${file}:1-3`, '--json'])
  expect(JSON.parse(stdout)).toMatchObject({ items: [{ lines: [2] }], unknown: [1], common: [3] })
})

it.each([
  ['', 'Give a file and a line'],
  [':9', 'The file has the lines 1 to 3.'],
  ['x:1', 'There is no file'],
])('refuses the file with %j after it', async (suffix, message) => {
  expect((await machine.vivim(['blame', file + suffix])).stderr).toContain(message)
})
