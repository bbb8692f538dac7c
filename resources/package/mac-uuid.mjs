// @ts-check
// macOS ties the permission for the local network to the UUID of an app's executable (Apple's TN3179). All apps that are built on one
// version of Electron have the same UUID, unless they replace it.
import { hash } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'

const UNIVERSAL_MAGIC = 0xcafebabe
const MACH_O_64_MAGIC = 0xfeedfacf
const HEADER_BYTES = 32
const LC_UUID = 0x1b

/** The offset of each processor's part. */
const slicesOf = (/** @type {Buffer} */ file) =>
  file.readUInt32BE(0) === UNIVERSAL_MAGIC
    ? Array.from({ length: file.readUInt32BE(4) }, (_, index) => file.readUInt32BE(16 + index * 20))
    : [0]

/**
 * Derives the UUID from the app's id and the processor, so that the permission outlasts updates. Sign the file afterwards.
 * @param {string} executable left as it is unless it is a Mach-O file
 * @param {string} appId
 */
export function setOwnUuid(executable, appId) {
  const file = readFileSync(executable)
  if (file.length < HEADER_BYTES) return
  for (const slice of slicesOf(file)) {
    if (file.readUInt32LE(slice) !== MACH_O_64_MAGIC) return
    const uuid = hash('sha256', `${appId} ${file.readUInt32LE(slice + 4)}`, 'buffer')
    let command = slice + HEADER_BYTES
    for (let left = file.readUInt32LE(slice + 16); left > 0; left--, command += file.readUInt32LE(command + 4))
      if (file.readUInt32LE(command) === LC_UUID) uuid.copy(file, command + 8, 0, 16)
  }
  writeFileSync(executable, file)
}
