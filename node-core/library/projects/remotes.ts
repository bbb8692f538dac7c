/** Reduces the address of a git remote to what all of its spellings share. */

/** Services whose SSH and HTTPS addresses differ in more than the scheme. */
const spellings: readonly (readonly [RegExp, string])[] = [
  [/^(?:www|ssh|altssh)\.(github\.com|gitlab\.com|bitbucket\.org)\//, '$1/'],
  [/^ssh\.dev\.azure\.com\/v3\//, 'dev.azure.com/'],
  [/^(dev\.azure\.com\/.+)\/_git\//, '$1/'],
  [/^([^/]+)\/scm\/([^/]+\/[^/]+)$/, '$1/$2'],
]
const MAX_LENGTH = 2000

/** `host/owner/name` in lower case. Undefined for a local path, and wherever credentials cannot be told from the rest. */
export function normalRemote(address: string): string | undefined {
  if (address.length > MAX_LENGTH) return undefined
  const scheme = /^(?:https?|git|ssh|git\+ssh|ssh\+git):\/\//i.exec(address.trim())?.[0] ?? ''
  const rest = address.trim().slice(scheme.length)
  const userEnd = rest.lastIndexOf('@') + 1
  if (/[?#]/.test(rest.slice(0, userEnd)) || (!scheme && /^[./\\~]|:\/\/|::/.test(rest))) return undefined
  const form = scheme ? /^([\w.-]+|\[[\da-f:]+\])(?::\d*)?\/([^?#]+)/i : /^([\w.-]{2,}|\[[\da-f:]+\]):([^?#]+)$/i
  const [, host, path] = form.exec(rest.slice(userEnd)) ?? []
  const name = path
    ?.split('/')
    .filter(Boolean)
    .join('/')
    .replace(/\.git$/i, '')
  if (!host || !name || !/^[\p{L}\p{N}_.~%+/ -]{1,300}$/u.test(name)) return undefined
  return spellings.reduce((remote, [from, to]) => remote.replace(from, to), `${host}/${name}`.toLowerCase())
}

/** Whether the host of a normal remote can only be a name from the user's own configuration, such as `gh` or `github.com-work`. */
export const isAliased = (remote: string): boolean => !/^(?:[^/]+\.(?:[a-z]{2,}|\d+)|\[[^/]+\])\//.test(remote)

export const isWellKnown = (remote: string): boolean =>
  /^(?:github\.com|gitlab\.com|bitbucket\.org|codeberg\.org|dev\.azure\.com)\//.test(remote)
