import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { fileFolder } from '../../tests/kit/cleanup.ts'
import { saveRestartArguments, takeRestartArguments } from './restart.ts'

const folder = fileFolder()
const path = join(folder, 'restart.json')
const args = ['--data=/a b', '--hidden']
const take = (now: number, own = ['--updated'], platform: NodeJS.Platform = 'linux') =>
  takeRestartArguments(path, { platform, args: own, now })

it('returns the command-line arguments saved before an update on the first read, and an empty list on the second', () => {
  expect(take(1)).toEqual([])
  saveRestartArguments(path, args, 1000)
  expect(take(61_000)).toEqual(args)
  expect(take(61_000)).toEqual([])
})

it('ignores the arguments saved before an update when the user starts the app by hand on Linux or Windows', () => {
  for (const platform of ['linux', 'win32'] as const) {
    saveRestartArguments(path, args, 1000)
    expect(take(61_000, ['--lang=de'], platform)).toEqual([])
    expect(take(61_000, ['--updated'], platform)).toEqual(args)
  }
  saveRestartArguments(path, args, 1000)
  expect(take(61_000, [], 'darwin')).toEqual(args)
})

it('ignores the command-line arguments saved before an update when they are an hour old or their file is damaged', () => {
  saveRestartArguments(path, args, 1000)
  expect(take(3_601_000)).toEqual([])
  expect(take(61_000)).toEqual([])
  for (const text of ['', '{', '["--hidden"]']) {
    writeFileSync(path, text)
    expect(take(1)).toEqual([])
  }
})
