// @ts-check
// The source names no registry. A release writes the name of its image into the deployment files that it ships.

/**
 * @param {string} text of a file in resources/deploy
 * @param {string | undefined} image such as `ghcr.io/owner/name`
 * @param {string} version
 */
export function withPublishedImage(text, image, version) {
  if (!image) return text
  if (!/^[a-z0-9.-]+(:\d+)?(\/[a-z0-9._-]+)+$/.test(image)) throw new Error('VIVIM_IMAGE must be REGISTRY/NAME, without a tag.')
  return text
    .replace(/^ *# A release names its image here\..*\n( *pull_policy: never\n)?/m, '')
    .replace('VIVIM_IMAGE:-vivim}', `VIVIM_IMAGE:-${image}:${version}}`)
    .replace(/newName: .*\n( *)newTag: .*/, `newName: ${image}\n$1newTag: ${version}`)
}
