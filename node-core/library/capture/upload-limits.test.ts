import { expect, it } from 'vitest'
import { DAY } from '../../contract/durations.ts'
import { uploadLimits } from '../../contract/library/uploads.ts'
import { createUploadLimits } from './upload-limits.ts'

const stopped = { now: () => 0 }

it('refuses an upload that is declared or turns out too large', () => {
  const admit = createUploadLimits(stopped)
  expect(() => admit('a', uploadLimits.bytes + 1)).toThrow('256 MiB')
  const upload = admit('a', undefined)
  upload.received(uploadLimits.bytes)
  expect(() => upload.received(1)).toThrow('256 MiB')
})

it('refuses more uploads at once until one has ended', () => {
  const admit = createUploadLimits(stopped)
  const [first] = Array.from({ length: uploadLimits.atOnce }, () => admit('a', 1))
  expect(() => admit('a', 1)).toThrow('at once')
  first?.end()
  expect(() => admit('a', 1)).not.toThrow()
})

it('refuses a token for the rest of the day once its unpacked bytes reach the limit', () => {
  let now = 0
  const admit = createUploadLimits({ now: () => now })
  for (let sent = 0; sent < uploadLimits.bytesPerDay; sent += uploadLimits.bytes) admit('a', 1).end(uploadLimits.bytes)
  expect(() => admit('a', 1)).toThrow('a day')
  expect(() => admit('b', 1)).not.toThrow()
  now = DAY
  expect(() => admit('a', 1)).not.toThrow()
})
