import { expect, it } from 'vitest'
import { serverEdit } from './settings-edits.ts'

it.each([
  '{\n  "model": "x", // why\n  "mcp": {\n    // "old": {}\n  }\n}\n',
  '{\n  "mcp": {\n    "other": {} // why\n    // "old": {}\n  }\n}\n',
  '{\n  "model": "x" // why\n}\n',
])('leaves all comments intact in the agent settings JSON %j when a VIVIM entry is added and then removed', (text) => {
  const edit = serverEdit({ path: 'opencode.jsonc', section: 'mcp' }, { type: 'local', command: ['vivim', '--client'] })
  const undone = edit.apply(edit.apply(text, true), false)
  expect(edit.has(undone)).toBe(false)
  expect(undone?.match(/\/\/.*/g)).toEqual(text.match(/\/\/.*/g))
})
