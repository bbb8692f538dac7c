import { resolve } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, it } from 'vitest'
import { createLaunchQueue, type LaunchRequest } from './lifetime/launch-queue.ts'
import {
  argumentsOf,
  initialLaunchRequest,
  optionsOf,
  parseLaunchRequest,
  parseSecondInstance,
  relaunchArguments,
} from './options.ts'

const folder = resolve('/home/person')

it('parses --data, --port and --passphrase-file from the command line, and ignores other flags', () => {
  expect(optionsOf([], folder)).toEqual({})
  expect(
    optionsOf(['--data', 'notes', '--port=0', '--passphrase-file', resolve('/keys/p'), '--no-sandbox', '--lang=de'], folder),
  ).toEqual({
    data: resolve('/home/person/notes'),
    port: 0,
    passphraseFile: resolve('/keys/p'),
  })
})

it('converts options to command-line arguments that parse back to the same options', () => {
  const options = { data: resolve('/a b/=c'), port: 0, passphraseFile: resolve('/keys/p') }
  expect(optionsOf(argumentsOf(options), folder)).toEqual(options)
  expect(argumentsOf({})).toEqual([])
})

it('throws a RangeError for an invalid --port (65536, -1, x) or an empty --data', () => {
  for (const port of ['65536', '-1', '1e3', 'x', ''])
    expect(() => optionsOf([`--port=${port}`], folder), port).toThrow(RangeError)
  expect(() => optionsOf(['--data='], folder)).toThrow(RangeError)
  expect(() => optionsOf(['--data'], folder)).toThrow(RangeError)
})

it('resolves command-line file arguments to absolute paths, and passes vivim:// link arguments on unchanged', () => {
  const args = ['--data', 'notes', '--lang=de', 'export.zip', 'vivim://open/x', resolve('/tmp/b.json'), '--hidden']
  expect(parseLaunchRequest(args, folder)).toEqual({
    data: resolve('/home/person/notes'),
    files: [resolve('/home/person/export.zip'), resolve('/tmp/b.json')],
    links: ['vivim://open/x'],
    show: 'nothing',
  })
  expect(parseLaunchRequest([], folder)).toEqual({ files: [], links: [], show: 'library' })
})

it('opens no window when the app is started at system login or with --hidden', () => {
  expect(initialLaunchRequest([], folder, true).show).toBe('nothing')
  expect(initialLaunchRequest(['--hidden'], folder, false).show).toBe('nothing')
  expect(initialLaunchRequest([], folder, false)).toEqual(parseLaunchRequest([], folder))
  expect(initialLaunchRequest(['--capture'], folder, false).show).toBe('capture')
})

it('converts a file:// URL on the command line into the path of a file to open', () => {
  const path = resolve(folder, 'my export.zip')
  expect(parseLaunchRequest([pathToFileURL(path).href], folder).files).toEqual([path])
})

it('does not treat flags, web URLs or overlong arguments as files to open, and takes at most 200 files', () => {
  const odd = [
    '--',
    '--data=/etc',
    '-x',
    'https://example.org/a.zip',
    'file://host/a.zip',
    'file:///a%2Fb',
    'data:,a',
    '',
    'x'.repeat(5000),
  ]
  expect(parseLaunchRequest(odd, folder)).toEqual({ files: [], links: [], show: 'library' })
  expect(
    parseLaunchRequest(
      Array.from({ length: 1000 }, (_, n) => `${n}.zip`),
      folder,
    ).files,
  ).toHaveLength(200)
})

it('parses the command line forwarded by a second app instance, and opens no files when the forwarded data is malformed', () => {
  const args = ['--data', 'notes', '--hidden', 'export.zip']
  expect(parseSecondInstance({ args, folder })).toEqual(parseLaunchRequest(args, folder))
  for (const data of [undefined, null, {}, { args: 'x', folder }, { args: [1], folder }, { args }])
    expect(parseSecondInstance(data)).toEqual({ files: [], links: [], show: 'library' })
})

it('relaunches with the same options, and reopens only the files and links that arrived while the app was quitting', () => {
  const late: LaunchRequest[] = [
    { files: [resolve('/tmp/-a b.zip')], links: [], show: 'library' },
    { files: [], links: ['vivim://open/x'], show: 'nothing' },
  ]
  const before = ['--user-data-dir=/x', '--data', 'notes', '--no-sandbox', '--hidden', 'old.zip', 'vivim://old']
  const args = relaunchArguments(before, late)
  expect(args.slice(0, 3)).toEqual(['--user-data-dir=/x', '--data=notes', '--no-sandbox'])
  expect(optionsOf(args, folder)).toEqual(optionsOf(before, folder))
  expect(parseLaunchRequest(args, folder)).toMatchObject({
    files: [resolve('/tmp/-a b.zip')],
    links: ['vivim://open/x'],
    show: 'library',
  })
  expect(parseLaunchRequest(relaunchArguments(before, [{ files: [], links: [], show: 'nothing' }]), folder).show).toBe('nothing')
})

it('queues requests to open files or links until a handler is registered, then delivers the requests in order', () => {
  const handover = createLaunchQueue()
  const one: LaunchRequest = { files: ['/a'], links: [], show: 'library' }
  const two: LaunchRequest = { files: [], links: ['vivim://x'], show: 'library' }
  handover.give(one)
  const taken: LaunchRequest[] = []
  handover.take((handed) => taken.push(handed))
  handover.give(two)
  expect(taken).toEqual([one, two])
})
