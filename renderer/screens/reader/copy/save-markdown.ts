import { chosenExports } from '../../../../node-core/contract/api/library/exports.ts'
import type { ConversationId } from '../../../../node-core/contract/ids.ts'
import type { Client } from '../../../client.ts'
import { fileName } from '../../../components/format/file-name.ts'
import { saveFile } from '../../../components/save-file.ts'

/** Saves a conversation as one Markdown file. Returns false if the user cancels. */
export const saveMarkdown = ({ download }: Client, conversation: ConversationId, title: string): Promise<boolean> =>
  saveFile(
    fileName(title, 'md'),
    (signal) => download(chosenExports['export.markdown'], { conversation }, signal),
    new AbortController(),
  )
