/** What the commands advise in a pod, whose files are lost when the pod is removed. */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { newMachine } from '../kit/nodes/machine.ts'
import { atTerminal } from '../kit/nodes/terminal.ts'
import { requires } from '../kit/requires.ts'

const slow = { timeout: 120_000 }
const inPod = { KUBERNETES_SERVICE_HOST: '127.0.0.1' }

it('doctor advises writing the recovery phrase down instead of saving a sheet', slow, async () => {
  await using machine = await newMachine()
  Object.assign(machine.environment, inPod)
  await machine.done(['capture', 'Something to lose'])
  const { stdout } = await machine.done(['doctor'])
  expect(stdout).toMatch(/Your recovery phrase is not saved.*vivim account phrase.*vivim account confirm/)
  expect(stdout).not.toContain('account sheet')
})

it('asks before it saves the only copy of the phrase to a file', slow, async (context) => {
  await requires(context, 'terminal')
  await using machine = await newMachine()
  Object.assign(machine.environment, inPod)
  await machine.done(['capture', 'Something to lose'])
  const sheet = join(machine.folder, 'sheet.txt')
  const { screen } = await atTerminal(machine.line(['account', 'sheet', sheet]), machine.environment, [
    ['Save it there anyway?', ''],
  ])
  expect(screen).toContain('This is a container')
  expect(existsSync(sheet)).toBe(false)
})
