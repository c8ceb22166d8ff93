/* The note on a result that the importer flagged as critical (import/conflicts.h): "Its code
 * and its name mean different tests, and the system finds it critical as one of them."
 * Published entries contain this text, so it must not change. */
#ifndef NODE_CLINICAL_CODE_CONFLICT_H
#define NODE_CLINICAL_CODE_CONFLICT_H

#define CODE_CONFLICT_NOTE "代码与名称所指项目不同，系统按其中一项判为危急"

#endif
