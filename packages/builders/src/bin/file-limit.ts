/** The size of the largest YAML file that a command reads. */

/** The YAML parser needs about 100 times a file's size in memory, and Node's heap has at most 4 GiB by default. */
export const maxFileMebibytes = 32;
