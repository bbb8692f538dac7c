import type { SourceDescriptor } from '../format.ts'
import { chatgpt } from './chatgpt.ts'
import { chatgptPage } from './page.ts'
import { chatgptTasks } from './tasks.ts'

export const chatgptSource: SourceDescriptor = {
  number: 1,
  source: 'chatgpt',
  name: 'ChatGPT',
  steps: { messages: ['chatgpt.1', 'chatgpt.2', 'chatgpt.3'], page: 'https://chatgpt.com/#settings/DataControls' },
  files: {
    companions: [
      String.raw`(?:user|user_settings|message_feedback|model_comparisons|shared_conversations|group_chats|library_files)\.json`,
      String.raw`(?:conversation_asset_file_names|export_manifest|sora|shopping|ads)\.json|chat\.html`,
      // The Privacy Portal puts these beside the archive of conversations.
      String.raw`Ads__?[^/]*\.zip|report\.html|(?:Financial|Contact Info|User Profile)/[^/]*\.(?:csv|json)`,
    ].join('|'),
  },
  formats: [chatgpt, chatgptTasks, chatgptPage],
}
