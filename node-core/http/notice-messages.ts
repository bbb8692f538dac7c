/** The title and text of each notice in `plain-page.ts`. */

const en = {
  'waiting': ['Waiting for your computer', 'Keep VIVIM open on the computer that made the link. A number then appears here.'],
  'confirm': [
    'Compare the numbers',
    'On your computer, open Settings → Devices, and approve this server only if it shows this number:',
  ],
  'copying': ['Copying your account', 'Keep VIVIM open on your computer.'],
  'joined': ['This server has joined your account', 'Continue on your computer, under Settings → Devices.'],
  'invalid': [
    'The join link is used, expired or missing',
    'On your computer, open Settings → Devices, and deny any request that waits there. Then choose “Add a home server”, and start this server with the new Compose file or command.',
  ],
  'denied': [
    'The request was denied',
    'To try again, choose “Add a home server” on your computer, and start this server with the new Compose file or command.',
  ],
  'offline': ['The mail relays cannot be reached', 'Check this server’s internet connection and its clock. It keeps trying.'],
  'unwritable': [
    'A folder cannot be written',
    'Make the user with this UID the owner of this folder, in your NAS’s file manager or with chown. The server then continues.',
  ],
  'backups': [
    'This server has backups, but not its data',
    'On your computer, open Settings → Devices, and choose “Restore the server”. Then start this server with the new Compose file or command. To start with an empty server instead, move the backups out of their folder.',
  ],
  'no-backups': [
    'There are no backups to restore',
    'Copy the server’s backup files into this folder. The server then continues.',
  ],
  'restoring': [
    'Restoring from the backups',
    'Keep VIVIM open on your computer. If this is interrupted, start the server again.',
  ],
  'damaged': [
    'A backup cannot be restored',
    'It is damaged, or needs an earlier file that is missing. The backups were not changed. Put your copy of them in their folder. Or, to restore an earlier backup, move this file and all later ones out of the folder. The server then continues.',
  ],
  'unopened': [
    'These backups do not open',
    'They are another account’s, or damaged. They were not changed. Put this server’s own backups in the folder. The server then continues.',
  ],
  'other-account': ['This server holds another account', 'Nothing was changed. Start it with an empty data volume or folder.'],
  'failed': ['This server could not join', 'Correct the following, and restart it:'],
  'foreign-host': [
    'VIVIM does not answer at this address',
    'It accepts only addresses that it knows, so that other web sites cannot reach it. Use the address that you set it up with. If this one is yours too, add it to the setting “names”, or set this variable, and restart VIVIM:',
  ],
} as const

export type Notice = keyof typeof en
export type Language = 'en' | 'de' | 'es' | 'ja' | 'ar'

export const noticeMessages: Record<Language, Record<Notice, readonly [title: string, text: string]>> = {
  en,
  de: {
    'waiting': [
      'Warten auf deinen Computer',
      'Lass VIVIM auf dem Computer geöffnet, der den Link erstellt hat. Dann erscheint hier eine Zahl.',
    ],
    'confirm': [
      'Vergleiche die Zahlen',
      'Öffne auf deinem Computer Einstellungen → Geräte und bestätige diesen Server nur, wenn dort diese Zahl steht:',
    ],
    'copying': ['Dein Konto wird kopiert', 'Lass VIVIM auf deinem Computer geöffnet.'],
    'joined': ['Dieser Server gehört jetzt zu deinem Konto', 'Mach auf deinem Computer unter Einstellungen → Geräte weiter.'],
    'invalid': [
      'Der Link ist benutzt, abgelaufen oder fehlt',
      'Öffne auf deinem Computer Einstellungen → Geräte und lehne wartende Anfragen ab. Wähle dann „Heimserver hinzufügen“ und starte diesen Server mit der neuen Compose-Datei oder dem neuen Befehl.',
    ],
    'denied': [
      'Die Anfrage wurde abgelehnt',
      'Wähle für einen neuen Versuch auf deinem Computer „Heimserver hinzufügen“ und starte diesen Server mit der neuen Compose-Datei oder dem neuen Befehl.',
    ],
    'offline': [
      'Die Mail-Relays sind nicht erreichbar',
      'Prüfe die Internetverbindung und die Uhr dieses Servers. Er versucht es weiter.',
    ],
    'unwritable': [
      'Ein Ordner ist nicht beschreibbar',
      'Mache den Benutzer mit dieser UID zum Eigentümer dieses Ordners, im Dateimanager des NAS oder mit chown. Der Server macht dann weiter.',
    ],
    'backups': [
      'Dieser Server hat Sicherungen, aber nicht seine Daten',
      'Öffne auf deinem Computer Einstellungen → Geräte und wähle „Server wiederherstellen“. Starte diesen Server dann mit der neuen Compose-Datei oder dem neuen Befehl. Soll er stattdessen leer beginnen, verschiebe die Sicherungen aus ihrem Ordner.',
    ],
    'no-backups': [
      'Es gibt keine Sicherungen zum Wiederherstellen',
      'Kopiere die Sicherungsdateien des Servers in diesen Ordner. Der Server macht dann weiter.',
    ],
    'restoring': [
      'Wiederherstellung aus den Sicherungen',
      'Lass VIVIM auf deinem Computer geöffnet. Starte den Server nach einer Unterbrechung einfach wieder.',
    ],
    'damaged': [
      'Eine Sicherung lässt sich nicht wiederherstellen',
      'Sie ist beschädigt oder braucht eine frühere Datei, die fehlt. Die Sicherungen wurden nicht geändert. Lege deine Kopie davon in ihren Ordner. Oder verschiebe diese Datei und alle späteren aus dem Ordner, um eine frühere Sicherung wiederherzustellen. Der Server macht dann weiter.',
    ],
    'unopened': [
      'Diese Sicherungen lassen sich nicht öffnen',
      'Sie gehören zu einem anderen Konto oder sind beschädigt. Sie wurden nicht geändert. Lege die eigenen Sicherungen dieses Servers in den Ordner. Der Server macht dann weiter.',
    ],
    'other-account': [
      'Dieser Server enthält ein anderes Konto',
      'Nichts wurde geändert. Starte ihn mit einem leeren Daten-Volume oder Ordner.',
    ],
    'failed': ['Dieser Server konnte nicht beitreten', 'Behebe Folgendes und starte ihn neu:'],
    'foreign-host': [
      'VIVIM antwortet nicht unter dieser Adresse',
      'Es nimmt nur bekannte Adressen an, damit fremde Websites es nicht erreichen. Verwende die Adresse aus der Einrichtung. Gehört auch diese dir, füge sie der Einstellung „names“ hinzu oder setze diese Variable, und starte VIVIM neu:',
    ],
  },
  es: {
    'waiting': [
      'Esperando a tu ordenador',
      'Mantén VIVIM abierto en el ordenador que creó el enlace. Entonces aparecerá aquí un número.',
    ],
    'confirm': [
      'Compara los números',
      'En tu ordenador, abre Ajustes → Dispositivos y aprueba este servidor solo si muestra este número:',
    ],
    'copying': ['Copiando tu cuenta', 'Mantén VIVIM abierto en tu ordenador.'],
    'joined': ['Este servidor se ha unido a tu cuenta', 'Continúa en tu ordenador, en Ajustes → Dispositivos.'],
    'invalid': [
      'El enlace ya se usó, caducó o falta',
      'En tu ordenador, abre Ajustes → Dispositivos y rechaza cualquier solicitud pendiente. Luego elige «Añadir un servidor doméstico» e inicia este servidor con el nuevo archivo de Compose o comando.',
    ],
    'denied': [
      'La solicitud fue rechazada',
      'Para reintentarlo, elige «Añadir un servidor doméstico» en tu ordenador e inicia este servidor con el nuevo archivo de Compose o comando.',
    ],
    'offline': [
      'No se puede conectar con los relés de correo',
      'Comprueba la conexión a internet y el reloj de este servidor. Sigue intentándolo.',
    ],
    'unwritable': [
      'No se puede escribir en una carpeta',
      'Haz que el usuario con este UID sea el propietario de esta carpeta, en el gestor de archivos del NAS o con chown. El servidor continuará entonces.',
    ],
    'backups': [
      'Este servidor tiene copias de seguridad, pero no sus datos',
      'En tu ordenador, abre Ajustes → Dispositivos y elige «Restaurar el servidor». Luego inicia este servidor con el nuevo archivo de Compose o comando. Para empezar con un servidor vacío, saca las copias de su carpeta.',
    ],
    'no-backups': [
      'No hay copias de seguridad que restaurar',
      'Copia los archivos de copia de seguridad del servidor a esta carpeta. El servidor continuará entonces.',
    ],
    'restoring': [
      'Restaurando desde las copias de seguridad',
      'Mantén VIVIM abierto en tu ordenador. Si se interrumpe, inicia el servidor de nuevo.',
    ],
    'damaged': [
      'Una copia de seguridad no se puede restaurar',
      'Está dañada o necesita un archivo anterior que falta. Las copias no se modificaron. Pon tu duplicado de ellas en su carpeta. O, para restaurar una copia anterior, saca de la carpeta este archivo y todos los posteriores. El servidor continuará entonces.',
    ],
    'unopened': [
      'Estas copias de seguridad no se abren',
      'Son de otra cuenta o están dañadas. No se modificaron. Pon en la carpeta las copias de este servidor. El servidor continuará entonces.',
    ],
    'other-account': [
      'Este servidor contiene otra cuenta',
      'No se cambió nada. Inícialo con un volumen o una carpeta de datos vacíos.',
    ],
    'failed': ['Este servidor no pudo unirse', 'Corrige lo siguiente y reinícialo:'],
    'foreign-host': [
      'VIVIM no responde en esta dirección',
      'Solo acepta direcciones que conoce, para que otros sitios web no puedan acceder. Usa la dirección con la que lo configuraste. Si esta también es tuya, añádela al ajuste «names» o define esta variable, y reinicia VIVIM:',
    ],
  },
  ja: {
    'waiting': [
      'コンピューターを待っています',
      'リンクを作成したコンピューターで VIVIM を開いたままにしてください。ここに番号が表示されます。',
    ],
    'confirm': [
      '番号を比べてください',
      'コンピューターで「設定 → デバイス」を開き、この番号が表示されている場合にのみ承認してください。',
    ],
    'copying': ['アカウントをコピーしています', 'コンピューターで VIVIM を開いたままにしてください。'],
    'joined': ['このサーバーはアカウントに参加しました', 'コンピューターの「設定 → デバイス」で続けてください。'],
    'invalid': [
      '参加リンクが使用済み、期限切れ、または未指定です',
      'コンピューターで「設定 → デバイス」を開き、待機中のリクエストを拒否してください。次に「ホームサーバーを追加」を選び、新しい Compose ファイルまたはコマンドで起動してください。',
    ],
    'denied': [
      'リクエストは拒否されました',
      'やり直すには、コンピューターで「ホームサーバーを追加」を選び、新しい Compose ファイルまたはコマンドで起動してください。',
    ],
    'offline': ['メールリレーに接続できません', 'このサーバーのインターネット接続と時計を確認してください。再試行を続けます。'],
    'unwritable': [
      'フォルダーに書き込めません',
      'NAS のファイル管理画面または chown で、このフォルダーの所有者をこの UID のユーザーにしてください。その後、処理が続きます。',
    ],
    'backups': [
      'このサーバーにはバックアップがありますが、データがありません',
      'コンピューターで「設定 → デバイス」を開き、「サーバーを復元」を選んでください。次に、新しい Compose ファイルまたはコマンドで起動してください。空のサーバーで始める場合は、バックアップをフォルダーの外に移動してください。',
    ],
    'no-backups': [
      '復元するバックアップがありません',
      'サーバーのバックアップファイルをこのフォルダーにコピーしてください。その後、処理が続きます。',
    ],
    'restoring': [
      'バックアップから復元しています',
      'コンピューターで VIVIM を開いたままにしてください。中断された場合は、サーバーをもう一度起動してください。',
    ],
    'damaged': [
      '復元できないバックアップがあります',
      '破損しているか、必要な以前のファイルがありません。バックアップは変更されていません。お手元のコピーをフォルダーに入れてください。以前のバックアップを復元する場合は、このファイルとそれ以降のファイルをフォルダーの外に移動してください。その後、処理が続きます。',
    ],
    'unopened': [
      'これらのバックアップは開けません',
      '別のアカウントのものか、破損しています。変更はされていません。このサーバーのバックアップをフォルダーに入れてください。その後、処理が続きます。',
    ],
    'other-account': [
      'このサーバーには別のアカウントがあります',
      '何も変更されていません。空のデータボリュームまたはフォルダーで起動してください。',
    ],
    'failed': ['このサーバーは参加できませんでした', '次の問題を解決して再起動してください。'],
    'foreign-host': [
      'VIVIM はこのアドレスでは応答しません',
      '他のウェブサイトからのアクセスを防ぐため、既知のアドレスだけを受け付けます。設定時のアドレスを使ってください。これも自分のアドレスなら、設定「names」に追加するか次の変数を設定して、VIVIM を再起動してください。',
    ],
  },
  ar: {
    'waiting': ['في انتظار حاسوبك', 'أبقِ VIVIM مفتوحًا على الحاسوب الذي أنشأ الرابط. سيظهر هنا رقم.'],
    'confirm': ['قارن الرقمين', 'افتح على حاسوبك الإعدادات ← الأجهزة، ولا توافق على هذا الخادم إلا إذا ظهر هذا الرقم:'],
    'copying': ['جارٍ نسخ حسابك', 'أبقِ VIVIM مفتوحًا على حاسوبك.'],
    'joined': ['انضم هذا الخادم إلى حسابك', 'تابع على حاسوبك في الإعدادات ← الأجهزة.'],
    'invalid': [
      'رابط الانضمام مستخدَم أو منتهٍ أو مفقود',
      'افتح على حاسوبك الإعدادات ← الأجهزة وارفض أي طلب منتظر. ثم اختر «إضافة خادم منزلي» وشغّل هذا الخادم بملف Compose أو الأمر الجديد.',
    ],
    'denied': ['رُفض الطلب', 'للمحاولة مجددًا اختر «إضافة خادم منزلي» على حاسوبك وشغّل هذا الخادم بملف Compose أو الأمر الجديد.'],
    'offline': ['تعذّر الوصول إلى مرحّلات البريد', 'تحقق من اتصال هذا الخادم بالإنترنت ومن ساعته. سيواصل المحاولة.'],
    'unwritable': [
      'تعذّرت الكتابة في مجلد',
      'اجعل المستخدم صاحب هذا المعرّف مالكًا لهذا المجلد، من مدير ملفات NAS أو بالأمر chown. سيتابع الخادم بعدها.',
    ],
    'backups': [
      'لدى هذا الخادم نسخ احتياطية لكن بياناته مفقودة',
      'افتح على حاسوبك الإعدادات ← الأجهزة واختر «استعادة الخادم». ثم شغّل هذا الخادم بملف Compose أو الأمر الجديد. للبدء بخادم فارغ بدلًا من ذلك، انقل النسخ الاحتياطية خارج مجلدها.',
    ],
    'no-backups': ['لا توجد نسخ احتياطية للاستعادة', 'انسخ ملفات النسخ الاحتياطية للخادم إلى هذا المجلد. سيتابع الخادم بعدها.'],
    'restoring': ['جارٍ الاستعادة من النسخ الاحتياطية', 'أبقِ VIVIM مفتوحًا على حاسوبك. إن انقطعت العملية فشغّل الخادم مجددًا.'],
    'damaged': [
      'تعذّرت استعادة نسخة احتياطية',
      'إنها تالفة أو تحتاج إلى ملف سابق مفقود. لم تتغير النسخ الاحتياطية. ضع نسختك منها في مجلدها، أو انقل هذا الملف وكل ما بعده خارج المجلد لاستعادة نسخة أقدم. سيتابع الخادم بعدها.',
    ],
    'unopened': [
      'لا يمكن فتح هذه النسخ الاحتياطية',
      'إنها لحساب آخر أو تالفة، ولم تتغير. ضع نسخ هذا الخادم في المجلد. سيتابع الخادم بعدها.',
    ],
    'other-account': ['يحتوي هذا الخادم على حساب آخر', 'لم يتغير شيء. شغّله بوحدة تخزين أو مجلد بيانات فارغ.'],
    'failed': ['تعذّر انضمام هذا الخادم', 'صحّح ما يلي ثم أعد تشغيله:'],
    'foreign-host': [
      'لا يجيب VIVIM على هذا العنوان',
      'يقبل العناوين التي يعرفها فقط كي لا تصل إليه مواقع أخرى. استخدم العنوان الذي أعددته به. إن كان هذا عنوانك أيضًا فأضفه إلى الإعداد «names» أو اضبط هذا المتغير، ثم أعد تشغيل VIVIM:',
    ],
  },
}
