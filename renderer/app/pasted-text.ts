/** Reads text from the clipboard. The share sheet of iOS can copy a link as `text/uri-list` alone, which `readText` ignores. */

const withoutComments = (uriList: string): string =>
  uriList
    .split(/\r?\n/)
    .filter((line) => line !== '' && !line.startsWith('#'))
    .join('\n')

/** The text of a paste event. */
export const pastedText = (data: Pick<DataTransfer, 'getData'> | null): string =>
  data?.getData('text') || withoutComments(data?.getData('text/uri-list') ?? '')

/** Empty if there is no text, the user refuses, or the page is on plain HTTP and so has no clipboard. */
export async function readClipboard(clipboard: Pick<Clipboard, 'read'> | undefined): Promise<string> {
  try {
    // Safari asks the user at every read, so there is only one.
    const items = (await clipboard?.read()) ?? []
    const textOf = async (type: string): Promise<string> =>
      (await (await items.find(({ types }) => types.includes(type))?.getType(type))?.text()) ?? ''
    return (await textOf('text/plain')) || withoutComments(await textOf('text/uri-list'))
  } catch {
    return ''
  }
}
