/** The versions of releases. */

/** A semantic version without build metadata. */
export const versionPattern =
  /^(0|[1-9]\d{0,8})\.(0|[1-9]\d{0,8})\.(0|[1-9]\d{0,8})(?:-([0-9a-z-]{1,20}(?:\.[0-9a-z-]{1,20}){0,4}))?$/

/** Compares two valid semantic versions. Negative if `a` is older, positive if it is newer. */
export function compareVersions(a: string, b: string): number {
  const [one, other] = [partsOf(a), partsOf(b)]
  for (const [index, number] of one.numbers.entries()) {
    const difference = number - (other.numbers[index] ?? 0)
    if (difference !== 0) return difference
  }
  // A version comes after its own pre-releases.
  if (one.pre.length === 0 || other.pre.length === 0) return other.pre.length - one.pre.length
  for (let index = 0; index < Math.max(one.pre.length, other.pre.length); index++) {
    const difference = comparePart(one.pre[index], other.pre[index])
    if (difference !== 0) return difference
  }
  return 0
}

/** False if either is not a valid version. */
export const isOlderVersion = (a: string, b: string): boolean =>
  versionPattern.test(a) && versionPattern.test(b) && compareVersions(a, b) < 0

function partsOf(version: string): { numbers: number[]; pre: string[] } {
  const [, major, minor, patch, pre] = versionPattern.exec(version) ?? []
  if (major === undefined) throw new RangeError(`${version} is not a valid version`)
  return { numbers: [Number(major), Number(minor), Number(patch)], pre: pre?.split('.') ?? [] }
}

/** Numbers come before words, fewer parts before more. */
function comparePart(a: string | undefined, b: string | undefined): number {
  if (a === undefined || b === undefined) return a === b ? 0 : a === undefined ? -1 : 1
  const [isNumber, isOtherNumber] = [/^\d+$/.test(a), /^\d+$/.test(b)]
  if (isNumber && isOtherNumber) return Number(a) - Number(b)
  if (isNumber !== isOtherNumber) return isNumber ? -1 : 1
  return a === b ? 0 : a < b ? -1 : 1
}
